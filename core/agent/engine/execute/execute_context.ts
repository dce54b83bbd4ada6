import type { ServiceRef } from "../../../base/mod.ts";
import type { RemoveEffect, SecretSource, Step } from "../../../plan/mod.ts";
import type { Item } from "../../../plugin/mod.ts";
import type { AgentContext } from "../../runtime/context/agent_context.ts";
import type { LastingCommands } from "./lasting_commands.ts";

/** An agent's parts, with what steps need besides a plugin's answer. */
export interface ExecuteContext extends AgentContext {
  /** Sets aside what a service has written, where a step would remove it. */
  readonly copies: {
    setAside(
      ref: ServiceRef,
      item: string,
      effect: RemoveEffect,
      facts: { readonly wasNewest?: boolean },
    ): Promise<boolean>;
    tell(): Promise<void>;
  };
  /** Keeps scripts from using completion records that a removal has invalidated. */
  readonly staleFolders: { beforeStep(ref: ServiceRef, step: Step): Promise<void> };
  readonly dataAccess: {
    grant(id: string, items: readonly Item[]): Promise<void>;
    updateModes(items: readonly Item[]): Promise<void>;
  };
  readonly lasting: LastingCommands;
  readonly secrets: { open(source: SecretSource): Promise<Uint8Array> };
  /** What plugins answered a moment ago is no longer true once steps run. */
  readonly recent: { forget(ref?: ServiceRef): void };
}
