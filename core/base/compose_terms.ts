/** The terms of a compose project, whose user never sees the generated template and cannot set its properties. */
import { type Message, type MessagePart, renderFields, renderMessage, setting } from "./message.ts";
import type { Problem } from "./problem.ts";

/** The file name of a template that was generated from a compose project. */
export const generatedName = "generated-template.yaml";

export function isCompose(template: { readonly entry: string } | undefined): boolean {
  return template?.entry.split("/").at(-1) === generatedName;
}

/** The file that a user edits to change a service. */
export const theTemplate: Message = /* @__PURE__ */ setting("the template", "the compose file");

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

/** Names a policy, or the compose setting from which the policy was generated. */
export function policySetting(name: string, template = `policy "${name}"`): Message {
  const [, service, suffix] = /^(.+)-([a-z]+)(?:-\d+)?$/.exec(name) ?? [];
  const key = Object.hasOwn(policySettings, suffix) && policySettings[suffix];
  return setting(template, key ? `"${key}" of "${service}"` : `policy "${name}"`);
}

export function inComposeTerms(shown: Message): Message {
  return renderMessage(shown, composeTerm);
}

export function problemInComposeTerms(problem: Problem): Problem {
  const { cause } = problem;
  return {
    ...renderFields(problem, composeTerm),
    ...(cause && { cause: problemInComposeTerms(cause) }),
  };
}

function composeTerm(part: Exclude<MessagePart, string>): MessagePart {
  return "compose" in part ? part.compose : part;
}
