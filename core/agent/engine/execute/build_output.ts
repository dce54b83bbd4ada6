/** Keeps and summarizes the output of builds. */
import {
  formatServiceRef,
  joinMessages,
  type Message,
  message,
  type ServiceRef,
  suggest,
  toProblem,
} from "../../../base/mod.ts";
import { partsOfInstanceId, type Step } from "../../../plan/mod.ts";
import type { Clock, CommandResult, Logger } from "../../../ports/mod.ts";
import type { Store } from "../../../store/mod.ts";
import type { Redactors } from "../../runtime/context/redactors.ts";
import { formatRfc3339 } from "../../runtime/context/agent_context.ts";

export interface BuildOutputPorts {
  readonly clock: Clock;
  readonly logger?: Logger;
  readonly redactors?: Redactors;
  readonly store?: Pick<Store, "images">;
}

/** The lines of a failed instruction that an error shows, from its start and from its end. */
const shownLines = 12;
const lineLengthMax = 200;

export function isBuildStep(step: Step): boolean {
  return isImageBuild(step) || isFolderBuild(step);
}

export function isImageBuild(step: Step): boolean {
  return builds(step, "other:image:");
}

export function isFolderBuild(step: Step): boolean {
  return builds(step, "other:release:");
}

/** Whether a step builds as the user of its service. Such a build counts against the quotas of its namespace. */
export function isRootlessBuild(step: Step): boolean {
  return builds(step, "other:builder:") || isFolderBuild(step);
}

function builds({ key, owns }: Step, resource: string): boolean {
  return key.startsWith("build ") && owns.some((each) => each.startsWith(resource));
}

/** Replaces the node's build log in shared storage. Ignores other steps and cancelled builds. */
export async function storeBuildOutput(
  { clock, logger, redactors, store }: BuildOutputPorts,
  ref: ServiceRef,
  step: Step,
  { exit, failure, stderr, stdout, truncated }: CommandResult,
): Promise<void> {
  if (!isBuildStep(step) || failure === "aborted") return;
  const output = `${
    truncated ? "The start of the output is lost, because it was too long\n" : ""
  }${stdout}${stderr}`.trimEnd();
  const text = `${redactors?.of(ref).text(output) ?? output}\nThe build ended at ${
    formatRfc3339(clock.nowMs())
  }: ${failure ?? `exit code ${exit}`}\n`;
  await store?.images(ref).writeLog(partsOfInstanceId(step.item).node, text).catch((error) => {
    const { what, why } = toProblem(error, "store the log of a build");
    logger?.log("warning", what, { ...ref, why });
  });
}

/** Describes a failed build with the output of its last instruction. Secrets must have been removed from the output. */
export function describeFailedBuild(
  { exit, failure, stderr, stdout }: CommandResult,
  ref?: ServiceRef,
): Message {
  const all = `${stdout}${stderr}`.trim().split("\n").filter((line) =>
    !line.includes("(UNHANDLED LOGLEVEL)")
  );
  const lines = all.slice(
    Math.max(all.findLastIndex((line) => /^(\[\d+\/\d+\] )?STEP \d/.test(line)), 0),
  );
  const omitted = lines.length - 2 * shownLines;
  if (omitted > 1) lines.splice(shownLines, omitted, `[${omitted} more lines]`);
  // Podman's own error ends with its cause.
  const shown = lines.map((line) =>
    line.length > 2 * lineLengthMax
      ? `${line.slice(0, lineLengthMax)}…${line.slice(-lineLengthMax)}`
      : line
  );
  const summary = `The build failed (${failure ?? `exit code ${exit}`}): `;
  const more = ref
    ? [message("For the whole output: ", suggest(`service logs ${formatServiceRef(ref)} --build`))]
    : [];
  return message(summary, joinMessages([...shown, ...more], "\n"));
}
