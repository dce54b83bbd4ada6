/** Directed cases for source folders. */
import { checked, type DirectedCases, edit, node, tosca } from "./notation.ts";

const commands = { install: "one", build: "one" };
const onSecondHost = { Placement: { hosts: ["h2"] } };

export const sourceFolderCases: DirectedCases = {
  "shared-folder-is-built-once-for-each-version": tosca(
    {
      n0: node("Process", {
        links: { n1: "Uses", n2: "Reserves", n3: "Dependency" },
        policies: { ...checked, Redundancy: { max: 2 } },
      }),
      n1: node("SourceFolder", {
        properties: { ...commands, secrets: { LAW_BUILD_FILE: "token-a" } },
        links: { n4: "Uses" },
      }),
      n2: node("Port", { properties: { sites: ["s2.example.org"] } }),
      n3: node("Process", {
        properties: { schedule: "once", user: "nobody" },
        links: { n1: "Uses" },
      }),
      n4: node("Package"),
    },
    edit("source", { "n1.version": 1 }, { isRolledBack: true }),
    edit("source", { "n1.revision": 1 }, { breaks: "n1" }),
    { operation: "scale", node: "n0", replicas: 3 },
    { operation: "drain", node: "n0" },
  ),

  "failed-build-leaves-the-unit-files-and-scripts-of-the-old-version": tosca(
    {
      n0: node("Process", { links: { n1: "Uses" }, scripts: "all", artifact: "File" }),
      n1: node("SourceFolder", { properties: { build: "one" } }),
    },
    edit("source", { "n1.version": 1, "n0.revision": 1 }, { breaks: "n1" }),
  ),

  "renamed-process-with-scripts-takes-over-its-folder": tosca(
    {
      n0: node("Process", { links: { n1: "Uses" }, scripts: "configure", policies: onSecondHost }),
      n1: node("SourceFolder"),
    },
    edit("rename", { "n0.renames": 1 }),
  ),

  "rollback-keeps-a-shared-folder-until-its-last-user-has-stopped": tosca(
    {
      n0: node("Process", { links: { n1: "Uses" }, policies: onSecondHost }),
      n1: node("SourceFolder"),
      n2: node("Process", {
        links: { n1: "Uses", n3: "Reserves" },
        policies: { ...checked, ...onSecondHost },
      }),
      n3: node("Port", { properties: { sites: ["s3.example.org"] } }),
    },
    edit("source", { "n1.version": 1 }, { breaks: "n2" }),
  ),
};
