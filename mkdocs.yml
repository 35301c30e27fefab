# The manual as a web site. Build it with scripts/site, which adds the changelog and the reference of the C++ API.
site_name: Caucus
site_description: Replicated actors for C++23
docs_dir: !ENV [CAUCUS_SITE_SOURCE, docs]
site_dir: build/site
use_directory_urls: false

theme:
  name: material
  font: false # Nothing is loaded from other sites.
  features: [navigation.tabs, navigation.sections, navigation.top]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default, primary: indigo}
    - {media: "(prefers-color-scheme: dark)", scheme: slate, primary: indigo}

markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - toc: {permalink: true}

nav:
  - Building and running services:
      - index.md
      - Tutorials:
          - tutorials/first-service.md
          - tutorials/a-group-in-a-caf-program.md
          - tutorials/a-shop-with-workflows.md
      - How-to:
          - Write a service:
              - how-to/add-the-library.md
              - how-to/use-named-actors.md
              - how-to/work-with-large-data.md
              - how-to/call-other-services.md
              - how-to/test-an-actor.md
              - how-to/upgrade-your-program.md
          - Call a service:
              - how-to/expose-actors-over-http.md
              - how-to/sign-users-in.md
              - how-to/call-from-another-program.md
              - how-to/subscribe-to-a-query.md
          - Run a cluster:
              - how-to/found-a-cluster.md
              - how-to/add-and-remove-nodes.md
              - how-to/place-replicas.md
              - how-to/restart-a-node.md
              - how-to/upgrade-caucus.md
              - how-to/back-up-and-restore.md
              - how-to/monitor-with-prometheus.md
          - Secure a cluster:
              - how-to/encrypt-connections.md
              - how-to/admit-callers.md
          - Mend a cluster:
              - how-to/diagnose-a-cluster.md
              - how-to/replace-a-machine.md
              - how-to/replace-a-disk.md
              - how-to/free-a-full-disk.md
              - how-to/handle-dead-letters.md
              - how-to/repair-a-group.md
              - how-to/recover-a-lost-group.md
      - Reference:
          - Programs:
              - reference/cpp-api.md
              - reference/actor-classes.md
              - reference/caf-programs.md
              - reference/workflows.md
              - reference/collections.md
              - reference/indexes.md
              - reference/change-feed.md
              - reference/export-and-import.md
              - reference/outside-calls.md
              - reference/end-users.md
              - reference/http-actors.md
              - reference/program-versions.md
              - reference/mistakes.md
          - Operations:
              - reference/command-line.md
              - reference/options.md
              - reference/admin-api.md
              - reference/health.md
              - reference/secrets.md
              - reference/certificates.md
              - reference/metrics.md
              - reference/log-lines.md
              - reference/data-directory.md
              - reference/feature-levels.md
          - General:
              - reference/limits.md
              - reference/stability.md
              - reference/glossary.md
      - Explanations:
          - explanation/actors-and-groups.md
          - explanation/outcomes-and-consistency.md
          - explanation/ways-to-lose-data.md
          - explanation/security.md
  - The store:
      - store/index.md
      - How-to:
          - store/run-the-store.md
          - store/install-the-packages.md
          - store/run-in-containers.md
          - store/run-in-kubernetes.md
          - store/protect-the-store.md
          - store/back-up-the-store.md
          - store/replace-etcd.md
      - Reference:
          - store/reference.md
          - store/ports.md
          - store/users.md
          - store/members.md
          - store/monitoring.md
          - store/etcd-flags.md
          - store/etcd-snapshots.md
  - Internals:
      - internals/index.md
      - Design:
          - architecture.md
          - benchmarks.md
          - comparison.md
          - internals/terms.md
          - Decisions: adr/README.md
      - The Raft core:
          - internals/use-the-raft-core.md
          - internals/raft-core.md
          - contributing/raft-map.md
          - contributing/hazards.md
      - Formats:
          - internals/log-format.md
          - internals/snapshot-format.md
          - internals/database.md
          - internals/typed-values.md
          - internals/wire-format.md
          - internals/election-history.md
      - Contributing:
          - contributing/common-changes.md
          - contributing/add-a-module.md
          - contributing/testing.md
          - contributing/writing-the-manual.md
      - "Appendix: other ways":
          - other-ways/actors-with-atoms.md
          - other-ways/own-actors.md
          - other-ways/placed-groups.md
          - other-ways/deterministic-handlers.md
          - other-ways/state-machines.md
          - other-ways/fixed-members.md
          - other-ways/cluster-file.md
          - other-ways/connect-through-a-proxy.md
          - other-ways/own-certificates.md
          - other-ways/renew-certificates.md
          - other-ways/other-builds.md
          - other-ways/own-pages.md
          - other-ways/routes-of-the-tool.md
          - other-ways/effects.md
          - other-ways/replace-files-network-or-clock.md
  - Changelog: changelog.md
