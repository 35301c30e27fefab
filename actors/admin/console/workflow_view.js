
// What the actor browser shows of a workflow, from the answer of /v1/kinds/KIND/workflow.

function show_workflow(section, workflow) {
  const time = ms => new Date(ms).toLocaleString("en-GB");
  const unlisted = workflow.open_step_count - workflow.open_steps.length;
  set_list(part(section, "summary"), [
    `Status: ${workflow.status}`,
    ...workflow.pause_reason ? [`Reason: ${workflow.pause_reason}`] : [],
    ...workflow.open_steps.map(x => `Waits for step ${x.step}: ${x.text}${x.due_ms === null ? "" : `, until ${time(x.due_ms)}`}`),
    ...unlisted > 0 ? [`Waits for ${count(unlisted, "further step")}`] : [],
  ]);
  part(section, "journal").start = workflow.first_event;
  set_list(part(section, "journal"),
    workflow.events.map(x => `${time(x.time_ms)}: ${x.step ? `step ${x.step} ` : ""}${x.type}${x.text ? `: ${x.text}` : ""}`));
}
