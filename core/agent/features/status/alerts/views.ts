import * as z from "zod";
import type { ReceiverSpec } from "../../../../store/mod.ts";
import { dnsLabel, type Infer } from "../../../runtime/api/schemas.ts";

const minuteOfDay = z.number().int().min(0).max(24 * 60 - 1);

const receiverFields = z.strictObject({
  namespace: dnsLabel.optional(),
  command: z.string().min(1).max(4_096).optional(),
  mail: z.array(z.string().max(255)).min(1).max(32).optional(),
  from: z.string().max(255).optional(),
  webhook: z.string().max(4_096).optional(),
  webhookSecret: dnsLabel.optional(),
  form: z.enum(["json", "slack", "ntfy", "alertmanager"]).optional(),
  tokenSecret: dnsLabel.optional(),
  tokenHeader: z.string().max(255).optional(),
  quiet: z.strictObject({ from: minuteOfDay, to: minuteOfDay, zone: z.string().max(64) })
    .optional(),
});

export const receiver = receiverFields.meta({ id: "ReceiverOptions" });

export const receiverView = receiverFields.extend({
  name: z.string(),
  /** The number of unsent notifications. */
  waiting: z.number(),
  sent: z.string().optional(),
  why: z.string().optional(),
}).meta({ id: "Receiver", description: "A destination for alerts, with its delivery status" });
export type ReceiverView = Infer<typeof receiverView>;

export type Receiver = ReceiverSpec;
