import { z } from "zod";
import type { RehearsalRequest, RehearsalView } from "../../agent/mod.ts";
import { hostLabel } from "./host_schemas.ts";
import { deployRequest } from "./plan_schemas.ts";
import { dnsLabel, problems, serviceRef, texts } from "./schemas.ts";

/** The forms of rehearsals. */

const hostsMax = 1_000;
const hosts = z.array(dnsLabel).max(hostsMax);
const amount = z.number().positive();

export const rehearsalRequest: z.ZodType<RehearsalRequest> = z.strictObject({
  lose: hosts.optional(),
  isGivenUp: z.boolean().optional(),
  drain: hosts.optional(),
  reboot: z.boolean().optional(),
  withData: z.boolean().optional(),
  add: z.array(z.strictObject({
    name: dnsLabel,
    labels: z.record(hostLabel, z.string().max(253)).optional(),
    cpus: amount.optional(),
    memoryBytes: amount.optional(),
  })).max(hostsMax).optional(),
  service: deployRequest.optional(),
  memory: z.boolean().optional(),
  ask: z.boolean().optional(),
  withinMs: z.int().positive().optional(),
}).meta({ id: "RehearsalRequest" });

export const usedMemory = z.array(
  z.strictObject({ ref: serviceRef, instance: z.string(), bytes: z.number() }),
);

const room = z.strictObject({ cpus: z.number().optional(), memoryBytes: z.number().optional() });

export const rehearsalView: z.ZodType<RehearsalView> = z.strictObject({
  instances: z.array(z.strictObject({
    ref: serviceRef,
    instance: z.string(),
    from: z.string().optional(),
    to: texts,
    fate: z.enum(["moves", "waits", "spare"]),
    awayMs: z.number().optional(),
    why: z.string(),
    isHeldByData: z.literal(true).optional(),
    dependents: z.array(z.strictObject({ ref: serviceRef, node: z.string() })).optional(),
  })),
  hosts: z.array(z.strictObject({
    name: z.string(),
    change: z.enum(["lost", "drained", "added"]).optional(),
    capacity: room,
    before: room,
    after: room.optional(),
  })),
  shortages: z.array(z.strictObject({
    ref: serviceRef,
    host: z.string(),
    cpus: z.number(),
    memoryBytes: z.number(),
  })),
  problems,
}).meta({ id: "Rehearsal" });
