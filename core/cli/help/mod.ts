/** The reference data of the CLI, for the generator of the manual and the man pages: commands, problem codes and types. */
export { BuiltInTypes } from "../commands/packages/built_in_types.ts";
export { typeSections } from "../commands/packages/format_type.ts";
export {
  isKhutulunType,
  khutulunProfile,
  withRealisticExample,
} from "../commands/packages/type_examples.ts";
export { exitCodeMeanings } from "../exit_codes.ts";
export type { RoutingTarget } from "../parser/command.ts";
export { subcommandsOf } from "../parser/command_tree.ts";
export { loadRoutes } from "../routes.ts";
export { type CodeExplanation, codeExplanations } from "./code_texts.ts";
export { type HelpPage, helpPage } from "./help_page.ts";
