/** Rewords messages about a compose project, whose user never sees the generated template and cannot set its properties. */
import type { Problem } from "./problem.ts";

/** The file name of a template that was generated from a compose project. */
export const generatedName = "generated-template.yaml";

export function isCompose(template: { readonly entry: string } | undefined): boolean {
  return template?.entry.split("/").at(-1) === generatedName;
}

/** The compose settings from which policies are generated, by the suffix of the policy's name. */
const policySettings: Readonly<Record<string, string>> = {
  answers: "healthcheck",
  apart: "deploy.placement.max_replicas_per_node",
  copies: "deploy.replicas",
  everywhere: "deploy.mode",
  place: "deploy.placement.constraints",
  restarts: "deploy.restart_policy",
  spread: "deploy.placement.preferences",
  updates: "deploy.update_config",
};

const phrases: readonly (readonly [RegExp, string])[] = [
  [/(?:[pP]olicy )?("[^"]+") \([^()]*generated-template\.yaml:[\d:]+\)/g, "policy $1"],
  [/(policy "[^"]+" together with) "/g, '$1 policy "'],
  [/these policies/g, "these settings"],
  [/"order: ([\w-]+)" in an Update policy/g, '"deploy.update_config.order: $1"'],
  [/give (policy "[^"]+") the mode "preferred"/g, "remove $1"],
  [/"hosts" or "labels" of that policy/g, '"deploy.placement.constraints"'],
  [/lower property "(cpus|memory)"/g, 'lower "deploy.resources.reservations.$1"'],
  [/, replace the program( that holds it)? \(property "replaces"\)/g, ""],
  [/\nIf the instance needs no data from earlier runs: .*/g, ""],
  [
    /put directory ("[^"]+") on a shared file system \("content: shared"\), or .* can be lost/g,
    'mount volume $1 from a file server ("driver_opts"), or give each service its own volume',
  ],
  [/no Directory is mounted/g, "no volume is mounted"],
  [
    /Add a node of type Directory, .* inside: "(.*)" } } }/g,
    'Mount a named volume: add NAME:$1 to the service\'s "volumes", and NAME to the top-level "volumes"',
  ],
  [/set "open_to"/g, 'set "x-khutulun.open_to"'],
  [/set registry_login/g, "set x-khutulun.registry_login"],
  [/ in its arguments/g, ""],
  [/errors in the Containerfile/g, "errors in the Dockerfile"],
];

/** Replaces the TOSCA settings in a message. The phrases are specific, because a message may quote a program's log. */
export function inComposeTerms(message: string): string {
  return phrases.reduce((text, [phrase, term]) => text.replace(phrase, term), message).replace(
    /[pP]olicy "([^"]+)-([a-z]+)(?:-\d+)?"/g,
    (text, service, suffix) =>
      Object.hasOwn(policySettings, suffix) ? `"${policySettings[suffix]}" of "${service}"` : text,
  );
}

export function fixInComposeTerms(fix: string): string {
  return inComposeTerms(fix).replaceAll("the template", "the compose file");
}

export function problemInComposeTerms(problem: Problem): Problem {
  const { cause, fix, what, why } = problem;
  return {
    ...problem,
    what: inComposeTerms(what),
    ...(why !== undefined && { why: inComposeTerms(why) }),
    ...(fix !== undefined && { fix: fixInComposeTerms(fix) }),
    ...(cause && { cause: problemInComposeTerms(cause) }),
  };
}
