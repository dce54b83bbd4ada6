import {
  type Message,
  message,
  type Problem,
  problem,
  type SourcePosition,
  suggest,
} from "../../base/mod.ts";
import {
  type Activity,
  type Clout,
  type Interface,
  Nesting,
  type Vertex,
  type Workflow,
} from "../../clout/mod.ts";
import { isAutomatic, operationSide, runsAtDeploy } from "./operations.ts";
import { unreachableScripts } from "./unreachable_scripts.ts";
import { triggerEvents } from "../runtime/workflow_progress.ts";

/** The maximum number of names listed in a warning. */
const namedMax = 5;

/**
 * Warns about operations, workflows and triggers that Khutulun does not run. Without the warning, a service could
 * appear complete although, for example, its database tables were never created.
 */
export function unsupportedOperationWarnings(clout: Clout): readonly Problem[] {
  const { workflows = [], policies } = clout.service;
  const nodes = [...clout.vertexes.values()];
  const called = new Set(
    [
      ...workflows.flatMap(({ steps }) => steps.flatMap(({ activities }) => activities)),
      ...policies.flatMap(({ triggers = [] }) => triggers.flatMap(({ action }) => action)),
    ]
      .filter(({ kind }) => kind === "call_operation").map(({ name }) => name),
  );
  const unreachable = unreachableScripts(clout);
  const reported = new Set(unreachable.flatMap(({ names }) => names));
  const operations = nodes.flatMap((node) => [
    ...operationsOf(node.id, node.interfaces, (...operation) => runsAtDeploy(node, ...operation)),
    ...node.edges.flatMap(({ name, interfaces }) =>
      operationsOf(
        `${node.id}.${name}`,
        interfaces,
        (...operation) => !!operationSide(...operation),
      )
    ),
  ]).filter(({ name, operation }) => !called.has(operation) && !reported.has(name));
  const nesting = new Nesting(clout);
  return [
    ...unreachable.map(({ names, ...cause }) =>
      warning(
        `Operation${names.length === 1 ? "" : "s"} ${listed(names)} will never run`,
        undefined,
        cause,
      )
    ),
    ...operationWarning(operations.map(({ name }) => name)),
    ...mappingWarning(nodes),
    ...workflows.flatMap((each) => workflowWarnings(each, nesting)),
    ...policies.flatMap(({ name, targets, triggers = [] }) =>
      triggers.flatMap((trigger) => {
        const label = `Trigger "${name}.${trigger.name}"`;
        const { event, source } = trigger;
        if (triggerEvents.includes(event)) {
          const owner = { label, prefix: nesting.prefixOf(name), targets, source };
          return delegateWarnings(trigger.action, owner, nesting);
        }
        const known = triggerEvents.map((each) => `"${each}"`).join(", ");
        return [warning(`${label} will never run`, source, {
          why: `Khutulun does not know its event "${event}"`,
          fix: `Use one of ${known}`,
        })];
      })
    ),
  ];
}

/** Returns the scripts that have the name of a lifecycle operation but do not run during a deploy. */
function operationsOf(
  owner: string,
  interfaces: ReadonlyMap<string, Interface>,
  isRun: (of: Interface, operation: string) => boolean,
): { readonly name: string; readonly operation: string }[] {
  return [...interfaces].flatMap(([name, each]) =>
    [...each.operations].filter(([operation, { implementation }]) =>
      implementation?.primary !== undefined && isAutomatic(operation) && !isRun(each, operation)
    ).map(([operation]) => ({
      name: `${owner}.${name}.${operation}`,
      operation: `${name}.${operation}`,
    }))
  );
}

function operationWarning(names: readonly string[]): Problem[] {
  if (names.length === 0) return [];
  const [operation, isOne] = [names[0].split(".").slice(-2).join("."), names.length === 1];
  return [warning(
    `Operation${isOne ? "" : "s"} ${listed(names)} ${isOne ? "does" : "do"} not run automatically`,
    undefined,
    {
      why: 'At a deploy, only scripts of the interface "standard" of a Software or a Process run',
      fix: message(
        "Use that interface, or run it yourself: ",
        suggest(`service run SERVICE ${operation}`),
      ),
    },
  )];
}

function workflowWarnings(
  { name, steps, implementation, outputs = [], source }: Workflow,
  nesting: Nesting,
): Problem[] {
  const label = `Workflow "${name}"`;
  if (implementation !== undefined) {
    return [warning(`${label} cannot run`, source, {
      why: 'The workflow has an "implementation", but Khutulun supports only "steps"',
      fix: 'Write "steps", and call the script as an operation of a node',
    })];
  }
  return [
    ...outputs.map((output) =>
      warning(`Output "${output}" of workflow "${name}" will never set an attribute`, source, {
        why: "Khutulun supports only outputs of operations, not of workflows",
        fix: "Map the output on the operation that produces the value",
      })
    ),
    ...steps.flatMap((step) =>
      delegateWarnings(
        step.activities,
        {
          label: `Step "${step.name}" of workflow "${name}"`,
          prefix: nesting.prefixOf(name),
          targets: [step.target],
          source: step.source,
        },
        nesting,
      )
    ),
  ];
}

/**
 * Warns about activities that delegate to a workflow that the template does not define, such as the built-in "deploy"
 * of other orchestrators.
 */
function delegateWarnings(
  activities: readonly Activity[],
  { label, prefix, targets, source }: {
    readonly label: string;
    readonly prefix: string;
    readonly targets: readonly string[];
    readonly source?: SourcePosition;
  },
  nesting: Nesting,
): Problem[] {
  const isInner = (activity: Activity): boolean => {
    const nodes = nesting.targets(targets, prefix);
    return nodes.length > 0 && nodes.every((node) => nesting.innerWorkflow(node, activity));
  };
  return activities.filter((each) =>
    each.kind === "delegate" && !nesting.delegatedWorkflow(each.name, prefix) && !isInner(each)
  ).map(({ name }) =>
    warning(`${label} cannot run`, source, {
      why: `It delegates to the workflow "${name}", and the template has no such workflow`,
      fix: `Write the workflow "${name}", or call operations instead`,
    })
  );
}

/** Warns about script outputs that are mapped to attributes of other nodes, which is not supported. */
function mappingWarning(nodes: readonly Vertex[]): readonly Problem[] {
  const mapped = nodes.flatMap((node) => [
    ...mappedIn(node.id, node.interfaces),
    ...node.edges.flatMap(({ name, interfaces }) => mappedIn(`${node.id}.${name}`, interfaces)),
  ]);
  if (mapped.length === 0) return [];
  return [problem("PLAN_NEVER_RUN", {
    severity: "warning",
    what: `Output${mapped.length === 1 ? "" : "s"} ${listed(mapped)} will never set an attribute`,
    why: "An output can only set an attribute of its own node",
    fix: "Map it to [ SELF, ATTRIBUTE ], or read it by { $get_attribute: [ NODE, outputs, NAME ] }",
  })];
}

function mappedIn(
  owner: string,
  interfaces: ReadonlyMap<string, Interface>,
): string[] {
  return [...interfaces].flatMap(([name, each]) =>
    [...each.operations].flatMap(([operation, { mapped = [], sets }]) =>
      mapped.filter((output) => !sets?.has(output))
        .map((output) => `${owner}.${name}.${operation}.${output}`)
    )
  );
}

function warning(
  what: string,
  position: SourcePosition | undefined,
  { why, fix }: { readonly why: string; readonly fix: Message },
): Problem {
  const where = position && { where: { position } };
  return problem("PLAN_NEVER_RUN", { severity: "warning", what, ...where, why, fix });
}

function listed(names: readonly string[]): string {
  const named = names.slice(0, namedMax).map((each) => `"${each}"`).join(", ");
  return names.length > namedMax ? `${named} and ${names.length - namedMax} more` : named;
}
