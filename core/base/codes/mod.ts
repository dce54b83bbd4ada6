/**
 * The complete list of problem codes, with one file per module. Codes are stable, because scripts may match on them.
 */
import { agentCodes } from "./agent.ts";
import { apiCodes } from "./api.ts";
import { baseCodes } from "./base.ts";
import { cliCodes } from "./cli.ts";
import { cloutCodes } from "./clout.ts";
import { copyCodes } from "./copy.ts";
import { gossipCodes } from "./gossip.ts";
import { importCodes } from "./import.ts";
import { meshCodes } from "./mesh.ts";
import { planCodes } from "./plan.ts";
import { platformCodes } from "./platform.ts";
import { pluginCodes } from "./plugin.ts";
import { storeCodes } from "./store.ts";
import { toscaCodes } from "./tosca.ts";
import { trustCodes } from "./trust.ts";
import { yamlCodes } from "./yaml.ts";

const allCodes = () => ({
  ...baseCodes,
  ...yamlCodes,
  ...cloutCodes,
  ...toscaCodes,
  ...gossipCodes,
  ...storeCodes,
  ...planCodes,
  ...pluginCodes,
  ...meshCodes,
  ...platformCodes,
  ...trustCodes,
  ...copyCodes,
  ...importCodes,
  ...agentCodes,
  ...apiCodes,
  ...cliCodes,
} as const);

/**
 * Maps each problem code to its description. The call is marked as pure so that the bundler can drop the table from the
 * dashboard.
 */
export const problemCodes = /* @__PURE__ */ allCodes();

export type ProblemCode = keyof typeof problemCodes;
