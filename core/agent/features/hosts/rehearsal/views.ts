/** Schemas of rehearsals, which predict the effect of losing, draining or adding hosts. */

import * as z from "zod";
import { deployRequest } from "../../../engine/deploy/requests.ts";
import { dnsLabel, type Infer, problems, serviceRef, texts } from "../../../runtime/api/schemas.ts";
import { hostLabel } from "../admin/views.ts";

const hostsMax = 1_000;

export const hosts = z.array(dnsLabel).max(hostsMax);

const amount = z.number().positive();

export const rehearsalRequest = z.strictObject({
  lose: hosts.optional(),
  /** The lost hosts will not return, as after `host lost`. */
  isGivenUp: z.boolean().optional(),
  drain: hosts.optional(),
  /** The drained hosts then reboot, so instances that stay on them are down. */
  reboot: z.boolean().optional(),
  withData: z.boolean().optional(),
  /** New hosts. Capacity is unlimited by default. */
  add: z.array(z.strictObject({
    name: dnsLabel,
    labels: z.record(hostLabel, z.string().max(253)).optional(),
    cpus: amount.optional(),
    memoryBytes: amount.optional(),
  })).max(hostsMax).optional(),
  /** A service to deploy first. */
  service: deployRequest.optional(),
  /** Uses measured peak memory if a template declares none. */
  memory: z.boolean().optional(),
  /** Requests a plan from each host, to find missing prerequisites. */
  ask: z.boolean().optional(),
  withinMs: z.int().positive().optional(),
}).meta({ id: "RehearsalRequest" });
export type RehearsalRequest = Infer<typeof rehearsalRequest>;

const resources = z.strictObject({
  cpus: z.number().optional(),
  memoryBytes: z.number().optional(),
});

export const rehearsalView = z.strictObject({
  instances: z.array(z.strictObject({
    ref: serviceRef,
    instance: z.string(),
    from: z.string().optional(),
    /** Several hosts if the result depends on timing; empty if the instance cannot be placed. */
    to: texts,
    /** `waits`: the instance may not be placed. `spare`: it is not placed, and the service does not need it. */
    fate: z.enum(["moves", "waits", "spare"]),
    /** The expected downtime. Absent if it lasts until the host returns. */
    awayMs: z.number().optional(),
    why: z.string(),
    isHeldByData: z.literal(true).optional(),
    dependents: z.array(z.strictObject({ ref: serviceRef, node: z.string() })).optional(),
  })),
  hosts: z.array(z.strictObject({
    name: z.string(),
    change: z.enum(["lost", "drained", "added"]).optional(),
    capacity: resources,
    before: resources,
    after: resources.optional(),
  })),
  /** What the programs of the affected services report now, such as the primary of a database. */
  status: z.array(z.strictObject({ ref: serviceRef, lines: texts })).optional(),
  /** The extra capacity that unplaced services need. */
  shortages: z.array(z.strictObject({
    ref: serviceRef,
    host: z.string(),
    cpus: z.number(),
    memoryBytes: z.number(),
  })),
  problems,
}).meta({ id: "Rehearsal" });
export type RehearsalView = Infer<typeof rehearsalView>;

export type AddedHost = NonNullable<RehearsalRequest["add"]>[number];
export type RehearsedInstance = RehearsalView["instances"][number];
export type RehearsedHost = RehearsalView["hosts"][number];
