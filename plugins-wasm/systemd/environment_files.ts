import { Item } from "../../plugin-pdk/assemblyscript/mod";
import { filePath, filePattern } from "../_shared/unit_syntax";

/** Returns the directives for a template's `environment_files`. A path that is not an artifact's may have wildcards. */
export function environmentFileLines(item: Item, files: string[]): string[] {
  const artifacts: string[] = [];
  const names = item.artifacts.keys();
  for (let i = 0; i < names.length; i++) {
    artifacts.push(item.artifacts.at(names[i]).textOr("hostPath", ""));
  }
  const lines: string[] = [];
  for (let i = 0; i < files.length; i++) {
    const format = artifacts.includes(files[i]) ? filePath : filePattern;
    lines.push(`EnvironmentFile=${format(item.id, files[i])}`);
  }
  return lines;
}

/**
 * A shell script that loads environment files and then executes a command. $0 is the number of files, which precede the
 * command. Like systemd, the script strips quotes from values and skips lines that are not assignments.
 */
const loadFilesScript = [
  "khutulun_left=$0",
  'while test "$khutulun_left" -gt 0; do',
  '  while IFS= read -r khutulun_line || test -n "$khutulun_line"; do',
  "    khutulun_name=${khutulun_line%%=*} khutulun_value=${khutulun_line#*=}",
  '    case $khutulun_name in "$khutulun_line" | "" | [0-9]* | *[!A-Za-z0-9_]*) continue ;; esac',
  "    case $khutulun_value in",
  '      \\"*\\") khutulun_value=${khutulun_value#?} khutulun_value=${khutulun_value%?} ;;',
  "      \\'*\\') khutulun_value=${khutulun_value#?} khutulun_value=${khutulun_value%?} ;;",
  "    esac",
  '    export "$khutulun_name=$khutulun_value"',
  '  done < "$1" || exit',
  "  khutulun_left=$((khutulun_left - 1))",
  "  shift",
  "done",
  'exec "$@"',
].join("\n");

/** Wraps a command so that it loads environment files. Used for commands that systemd does not start as a unit. */
export function withEnvironmentFiles(files: string[], command: string[]): string[] {
  if (files.length == 0) return command;
  return ["sh", "-c", loadFilesScript, files.length.toString()].concat(files).concat(command);
}
