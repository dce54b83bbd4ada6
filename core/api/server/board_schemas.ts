import { z } from "zod";
import type { BoardView, CauseView } from "../../agent/mod.ts";
import { problem, serviceRef, texts } from "./schemas.ts";

/** The forms of the board: all services on all hosts, and what a person has to fix. */

export const causeView: z.ZodType<CauseView> = z.strictObject({
  id: z.string(),
  kind: z.enum([
    "instances",
    "host",
    "job",
    "change",
    "place",
    "cluster",
    "backup",
    "certificate",
    "reboot",
  ]),
  title: z.string(),
  since: z.string().optional(),
  reason: z.string(),
  fix: z.string().optional(),
  log: texts,
  failed: z.array(
    z.strictObject({ ref: serviceRef, id: z.string(), host: z.string().optional() }),
  ),
  count: z.number(),
  nodes: texts.optional(),
  waiting: z.array(z.strictObject({ ref: serviceRef, node: z.string() })),
  host: z.string().optional(),
  command: z.string().optional(),
}).meta({ id: "Cause", description: "What a person has to fix, and what waits for that" });

const copies = z.record(z.string(), z.array(z.number())).optional();

export const boardView: z.ZodType<BoardView> = z.strictObject({
  cluster: z.strictObject({ id: z.string(), name: z.string(), mode: z.enum(["system", "user"]) }),
  agent: z.strictObject({ host: z.string(), version: z.string() }),
  at: z.string(),
  role: z.enum(["administrator", "reader"]),
  isolated: problem.optional(),
  ready: z.number(),
  wanted: z.number(),
  hosts: z.array(z.strictObject({
    name: z.string(),
    id: z.string().optional(),
    address: z.string(),
    liveness: z.enum(["suspect", "dead", "left"]).optional(),
    restarting: z.literal(true).optional(),
    cordoned: z.literal(true).optional(),
    drained: z.literal(true).optional(),
    lost: z.literal(true).optional(),
    labels: z.record(z.string(), z.string()).optional(),
    load: z.strictObject({ cpu: z.number(), memory: z.number(), disk: z.number() }).optional(),
  })),
  services: z.array(z.strictObject({
    name: z.string(),
    namespace: z.string().optional(),
    phase: z.string().optional(),
    ...{ ready: copies, waits: copies, failed: copies, stopped: copies, moved: copies },
  })),
  causes: z.array(causeView),
}).meta({ id: "Board" });
