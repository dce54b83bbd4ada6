/**
 * Loads a Compose project as Docker Compose does, and keeps the source position and the variables of each value.
 */
export type { ComposeProject, LoadOptions, LoadWarning } from "./project.ts";
export {
  InterpolatedScalar,
  isDefault,
  scalarAt,
  scalarText,
  sliceScalar,
  usesOf,
  type VariableUse,
} from "./scalars.ts";
