# The manual as a web site. Build it with scripts/site, which adds the changelog and the reference of the C++ API.
site_name: Caucus
site_description: Replicated actors for C++20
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
  - Home:
      - index.md
      - Changelog: changelog.md
  - Tutorials:
      - tutorials/first-service.md
      - tutorials/a-shop-with-workflows.md
      - tutorials/raft-core.md
  - How-to:
      - Write a program:
          - how-to/add-the-library.md
          - how-to/use-named-actors.md
          - how-to/send-messages-between-actors.md
          - how-to/call-other-services.md
          - how-to/use-timers-and-effects.md
          - how-to/subscribe-to-a-query.md
          - how-to/test-an-actor.md
          - how-to/expose-actors-over-http.md
          - how-to/sign-users-in.md
          - how-to/work-with-large-data.md
          - how-to/call-from-another-program.md
          - how-to/upgrade-your-program.md
          - how-to/change-to-a-class.md
          - how-to/run-several-groups.md
          - how-to/create-groups-at-run-time.md
          - how-to/keep-a-large-state.md
          - how-to/serve-your-own-http-pages.md
          - how-to/embed-in-a-caf-program.md
          - how-to/run-as-a-daemon.md
          - how-to/replace-files-network-or-clock.md
      - Install:
          - how-to/install-the-packages.md
          - how-to/run-the-store.md
          - how-to/protect-the-store.md
          - how-to/replace-etcd.md
          - how-to/run-in-containers.md
          - how-to/run-in-kubernetes.md
      - Run a cluster:
          - how-to/found-a-cluster.md
          - how-to/add-and-remove-nodes.md
          - how-to/grow-from-one-node.md
          - how-to/restart-a-node.md
          - how-to/upgrade-caucus.md
          - how-to/back-up-and-restore.md
          - how-to/back-up-the-store.md
          - how-to/spread-over-zones.md
          - how-to/configure-a-group.md
          - how-to/change-group-members.md
          - how-to/monitor-with-prometheus.md
      - Secure a cluster:
          - how-to/encrypt-connections.md
          - how-to/renew-certificates.md
          - how-to/admit-callers.md
          - how-to/connect-through-a-proxy.md
      - When something fails:
          - how-to/diagnose-a-cluster.md
          - how-to/replace-a-machine.md
          - how-to/replace-a-disk.md
          - how-to/free-a-full-disk.md
          - how-to/handle-dead-letters.md
          - how-to/repair-a-group.md
          - how-to/recover-a-lost-group.md
          - how-to/recover-the-catalog.md
  - Reference:
      - Programs:
          - reference/cpp-api.md
          - reference/actor-classes.md
          - reference/replicated-actors.md
          - reference/actors-with-atoms.md
          - reference/http-actors.md
          - reference/outside-calls.md
          - reference/end-users.md
          - reference/workflows.md
          - reference/collections.md
          - reference/indexes.md
          - reference/change-feed.md
          - reference/export-and-import.md
          - reference/program-versions.md
          - reference/mistakes.md
          - reference/raft-core.md
      - Operations:
          - reference/command-line.md
          - reference/options.md
          - reference/cluster-file.md
          - reference/admin-api.md
          - reference/health.md
          - reference/console.md
          - reference/certificates.md
          - reference/metrics.md
          - reference/log-lines.md
          - reference/data-directory.md
          - reference/feature-levels.md
          - reference/store.md
          - reference/store-ports.md
          - reference/store-users.md
          - reference/store-members.md
          - reference/store-monitoring.md
          - reference/etcd-flags.md
          - reference/etcd-snapshots.md
      - General:
          - reference/limits.md
          - reference/stability.md
          - reference/glossary.md
          - benchmarks.md
      - Formats:
          - reference/log-format.md
          - reference/snapshot-format.md
          - reference/typed-values.md
          - reference/wire-format.md
  - Explanations:
      - explanation/actors-and-groups.md
      - explanation/outcomes-and-consistency.md
      - explanation/the-catalog.md
      - explanation/founding-and-data-loss.md
      - explanation/ways-to-lose-data.md
      - explanation/balancing.md
      - explanation/security.md
      - explanation/comparison.md
  - Contributing:
      - architecture.md
      - contributing/common-changes.md
      - contributing/testing.md
      - contributing/writing-the-manual.md
      - contributing/raft-map.md
      - contributing/hazards.md
      - Decisions: adr/README.md
