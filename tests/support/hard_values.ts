/** Values that are hard to quote correctly in an environment file. */
export const hardValues = [
  "",
  "tiger",
  " two\nlines\n",
  `it's "quoted" \\ \\n \\" $HOME \`id\` %h # no comment ;`,
  "\\",
  "\ttab, \u{feff}mark, \u00e9\u{1f405}\\\n",
];
