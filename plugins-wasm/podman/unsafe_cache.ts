/** The instructions for which podman's layer cache can yield an outdated layer. A build file with such an instruction gets `--no-cache`. */

class UnsafeInstruction {
  constructor(
    /** An extended regular expression for one line of the output of `listingOptions`. */
    readonly pattern: string,
    /** The first podman version with an exact cache, as a `Release.number`. */
    readonly fixedIn: f64,
  ) {}
}

/** The facts come from `getCreatedBy` in Buildah's `imagebuildah/stage_executor.go`, which computes the cache key. */
const unsafeInstructions: UnsafeInstruction[] = [
  // The key lacks the mounted files.
  new UnsafeInstruction("type=bind", 5_004),
  // The key lacks the body of a here-document, at least if an `ARG` has a value.
  new UnsafeInstruction("<<", 5_005),
  // The key lacks the content of a mounted stage.
  new UnsafeInstruction("[=,]from=", 6_000),
  // A mount is a bind mount by default, but the key includes its files only if the type is written out.
  new UnsafeInstruction("type=implicit", Infinity),
  // The key is computed before most variables are expanded.
  new UnsafeInstruction("type=bind.*[$]|[$].*type=bind", Infinity),
];

/**
 * A shell pipeline that prints each mount option and each `<<` of a build file on its own line. Like podman, it drops comments, joins
 * continued lines and removes quotes. A mount without a literal type gets `type=implicit`. A false match only costs the cache.
 */
export const listingOptions = "sed -E '/^\\s*(#|$)/d' | sed -Ez 's/[\\`][ \\t\\r]*\\n//g' | " +
  'grep -Eao -e "<<|--([^[:space:]\\"\'\\\\]|[\\\\].|\\"[^\\"]*\\"|\'[^\']*\')+" | tr -d "\\"\'"\'\\\\\' | ' +
  "sed -En '/<</p; /--mount=/I { /[=,]type=(bind|cache|secret|ssh|tmpfs)(,|$)/! s/$/,type=implicit/; p }'";

/** Returns the pattern of the instructions that are unsafe in a podman version. An unknown version is 0, so it gets all patterns. */
export function unsafePattern(version: f64): string {
  const patterns: string[] = [];
  for (let i = 0; i < unsafeInstructions.length; i++) {
    if (version < unsafeInstructions[i].fixedIn) patterns.push(unsafeInstructions[i].pattern);
  }
  return patterns.join("|");
}
