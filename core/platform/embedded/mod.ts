/**
 * Reads the assets that ship with the program: profiles, plugins, the library, examples and the dashboard.
 *
 * They are plain files next to `main.ts`. A bundle has the same layout next to its `main.js`, and an executable unpacks
 * or contains that bundle. So all builds read them in the same way, and only on demand. See
 * `docs/design/executable.md`.
 */
export {
  type EmbeddedFiles,
  readDashboardFile,
  readEmbedded,
  readExample,
  readKits,
  readLibrary,
} from "./embedded_files.ts";
export { type BuildFacts, readBuildFacts, readLicences } from "./build_facts.ts";
