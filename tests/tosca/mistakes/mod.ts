/** Common mistakes in templates, grouped by category. */
import { cycles } from "./cycles.ts";
import { drafts } from "./drafts.ts";
import { kinds } from "./kinds.ts";
import { names } from "./names.ts";
import { spelling } from "./spelling.ts";
import { values } from "./values.ts";
import type { Mistake } from "./valid_template.ts";

export { type Mistake, validTemplate } from "./valid_template.ts";

export const mistakes: readonly Mistake[] = [
  ...spelling,
  ...names,
  ...drafts,
  ...kinds,
  ...values,
  ...cycles,
];
