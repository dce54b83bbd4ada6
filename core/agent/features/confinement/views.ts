import * as z from "zod";
import { type Infer, problems, texts } from "../../runtime/api/schemas.ts";

const grantsMax = 100;

/** A process that reserves a lower port may bind every privileged port. */
const port = z.number().int().min(1_024).max(65_535);

const portRange = z.strictObject({ from: port, to: port })
  .refine(({ from, to }) => from <= to, "starts after its end");

const quotas = z.strictObject({
  memoryBytes: z.number().int().min(16 * 1024 * 1024, "is less than 16 MiB").optional(),
  cpus: z.number().min(0.01).max(100_000).optional(),
  tasks: z.number().int().min(1).optional(),
});

export const confineRequest = z.strictObject({
  quotas: quotas.optional(),
  ports: portRange.optional(),
  backupPlaces: z.array(z.string().min(1).max(1_024)).max(grantsMax).optional(),
  certificateNames: z.array(
    z.string().max(255).regex(/^(\*\.)?[a-z0-9:][a-z0-9.:-]*$/, "is not a lower-case DNS name"),
  ).max(grantsMax).optional(),
  shares: z.array(
    z.string().max(1_024).regex(
      /^(\/(?!\.\.?(\/|$))[\w.@+=~-]+)+$/,
      "is not an absolute path without special characters, such as /mnt/shared",
    ),
  ).max(grantsMax).optional(),
}).meta({ id: "ConfineRequest", description: "The grants, which replace all earlier grants" });
export type ConfineRequest = Infer<typeof confineRequest>;

export const confinementView = z.strictObject({
  namespace: z.string(),
  /** `checking`: the rules apply, but the existing services were not verified, so deployers are refused. */
  stage: z.enum(["checking", "confined", "unconfined"]),
  ports: portRange.optional(),
  backupPlaces: texts,
  certificateNames: texts,
  shares: texts.optional(),
  quotas: quotas.optional(),
  /** The reservations that count against the quotas. */
  reserved: z.strictObject({ memoryBytes: z.number(), cpus: z.number(), tasks: z.number() })
    .optional(),
  at: z.string().optional(),
  by: z.string().optional(),
  /** The services that break the rules, and the hosts that would not enforce the rules. */
  problems,
}).meta({ id: "Confinement", description: "The limits of a namespace" });
export type ConfinementView = Infer<typeof confinementView>;
