/** The directed cases. Each is the smallest service that showed one fault, and its name states the correct behaviour. */
import { declaredCases } from "./declared.ts";
import { networkCases } from "./networks.ts";
import type { DirectedCases } from "./notation.ts";
import { operationCases } from "./operations.ts";
import { podCases } from "./pods.ts";
import { releaseCases } from "./releases.ts";
import { requestCases } from "./requests.ts";
import { scriptCases } from "./scripts.ts";
import { relationshipScriptCases } from "./relationship_scripts.ts";
import { sourceFolderCases } from "./source_folders.ts";
import { spreadingCases } from "./spreading.ts";

export const directedCases: DirectedCases = {
  ...declaredCases,
  ...operationCases,
  ...requestCases,
  ...releaseCases,
  ...spreadingCases,
  ...networkCases,
  ...podCases,
  ...relationshipScriptCases,
  ...sourceFolderCases,
  ...scriptCases,
};
