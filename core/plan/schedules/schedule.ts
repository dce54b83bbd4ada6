import { type Problem, problem } from "../../base/mod.ts";
import type { Clout, Vertex } from "../../clout/mod.ts";
import { parseCalendar, zoneNamed } from "./calendar.ts";
import { isEverDue } from "./calendar_times.ts";
import { fromCrontab } from "./crontab.ts";
import { isWorkload } from "../graph/node_kinds.ts";

/** The properties that are valid only for jobs. */
const jobProperties = ["retries", "retry_delay", "time_limit"] as const;

/** Returns a job's schedule, or `undefined` if the node is not a job. */
export function scheduleOf(
  vertex: Pick<Vertex, "properties" | "types"> | undefined,
): string | undefined {
  if (vertex === undefined || !isWorkload(vertex)) return undefined;
  const schedule = vertex.properties.get("schedule");
  return typeof schedule === "string" ? schedule : undefined;
}

/** Whether a schedule is a calendar expression, rather than `once` or `by-hand`. */
export function hasTimes(schedule: string): boolean {
  return schedule !== "once" && schedule !== "by-hand";
}

/** Validates the jobs of a graph. */
export function scheduleProblems({ vertexes }: Clout): readonly Problem[] {
  return [...vertexes.values()].flatMap((vertex) => {
    if (!isWorkload(vertex)) return [];
    const schedule = scheduleOf(vertex);
    return (schedule === undefined ? checkNonJob(vertex) : checkJob(vertex, schedule)) ?? [];
  });
}

function checkNonJob(vertex: Vertex): Problem | undefined {
  if ((vertex.properties.get("schedule") ?? null) !== null) {
    return scheduleProblem(
      vertex,
      `The schedule of node "${vertex.id}" is not known before it runs`,
      {
        fix: "Use a literal value or an input",
      },
    );
  }
  const found = jobProperties.find((name) => (vertex.properties.get(name) ?? null) !== null);
  if (found === undefined) return undefined;
  return scheduleProblem(
    vertex,
    `"${found}" is for jobs, and node "${vertex.id}" has no schedule`,
    {
      fix: 'Add a schedule, such as "once", or use "restart" for a long-running program',
    },
  );
}

function checkJob(vertex: Vertex, schedule: string): Problem | undefined {
  if (vertex.properties.get("restart") === "always") {
    return scheduleProblem(
      vertex,
      `Node "${vertex.id}" is a job, and cannot have "restart: always"`,
      {
        why: "A job runs to completion, and its schedule determines when it runs again",
        fix: 'Remove "restart". To retry a failed run, use "retries"',
      },
    );
  }
  if (!hasTimes(schedule)) return undefined;
  const calendar = parseCalendar(schedule);
  if (calendar === undefined) {
    return scheduleProblem(vertex, `Node "${vertex.id}" has no valid schedule: "${schedule}"`, {
      ...scheduleFix(schedule),
    });
  }
  if (isEverDue(calendar)) return undefined;
  return scheduleProblem(
    vertex,
    `Node "${vertex.id}" would never run: no future date matches "${schedule}"`,
    {
      fix: "Write a date that exists, such as *-*~01 for the last day of each month",
    },
  );
}

/** Suggests a correction for an invalid schedule. */
export function scheduleFix(schedule: string): { readonly why: string; readonly fix: string } {
  const known = fromCrontab(schedule);
  if (known !== undefined) {
    return {
      why: "This is crontab syntax, but schedules use systemd's calendar syntax",
      fix: `Write ${known}`,
    };
  }
  const words = schedule.trim().split(/\s+/);
  const zone = zoneNamed(words.at(-1)!);
  const candidates = [
    schedule.trim(),
    zone === undefined ? "" : [...words.slice(0, -1), zone].join(" "),
    schedule.replaceAll("*/", "0/"),
    schedule.replace("T", " "),
    words.join("-"),
  ];
  const near = candidates.find((each) => each !== schedule && parseCalendar(each)) ??
    ["once", "by-hand"].find((each) => each === schedule.trim().toLowerCase());
  return {
    why: 'A schedule must be "once", "by-hand", or a systemd calendar expression (systemd.time(7))',
    fix: near
      ? `Write ${near}`
      : "Write a time such as *-*-* 02:30, or Mon..Fri 09:00 Europe/Berlin",
  };
}

function scheduleProblem(
  vertex: Vertex,
  what: string,
  rest: Pick<Problem, "why" | "fix">,
): Problem {
  const where = { subject: vertex.id, ...(vertex.source && { position: vertex.source }) };
  return problem("PLAN_SCHEDULE", { what, where, ...rest });
}
