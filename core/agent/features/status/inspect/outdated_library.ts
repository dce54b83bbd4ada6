/**
 * The library templates of released versions that this version has changed, by package digest.
 *
 * A service stores only the digest of its template, and an edited copy has another digest.
 * `tests/system/library/outdated_test.ts` keeps this table complete.
 */
export const outdatedLibrary: Readonly<Record<string, string>> = {
  "sha256:dbf7aeb7499e92835ba623ef3da21f974c7f18b753c642b20bac8a68cc32ecc6": "library/front",
  "sha256:63c319674117efe027de21de46b42b5e5bc1d588e0c4318681c1ef827b71af6b": "library/monitoring",
  "sha256:9eb4b7c615b4a1931d24f4c5c6f7326d7948b00509e45d07b93c7e4964d62651": "library/postgres",
  "sha256:a6af1e8fc12840d02475ec87911d72b5735d044f23a957c9b3ee407f14195043": "library/registry",
  "sha256:33860b2f2949bce838e059dd7c756ac18690d1b874ab76b0672ba4b7a6f0e25f": "library/front",
  "sha256:0347256a88bbea840aaa07c587834a7aa8acc8ab26a8836fe4645fbeeac610c3": "library/postgres",
};
