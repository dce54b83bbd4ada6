/** Common mistakes in templates, grouped by category. */
import { cycles } from "./circles.ts";
import { drafts } from "./drafts.ts";
import { kinds } from "./kinds.ts";
import { names } from "./names.ts";
import { spelling } from "./spelling.ts";
import { values } from "./values.ts";
import type { Mistake } from "./right_template.ts";

export { type Mistake, validTemplate } from "./right_template.ts";

export const mistakes: readonly Mistake[] = [
  ...spelling,
  ...names,
  ...drafts,
  ...kinds,
  ...values,
  ...cycles,
];
