// The rules with which .ci/lint checks JavaScript. Patterns are relative to the project's root.
import js from "@eslint/js";
import globals from "globals";

const CONSOLE = "jms-provider/server/src/main/resources/io/epona/server/console/**";

export default [
  js.configs.recommended,
  // The console's pages load the chart library with a script element.
  { files: [CONSOLE + "/*.js"], languageOptions: { globals: { ...globals.browser, uPlot: "readonly" } } },
  { ignores: [CONSOLE], languageOptions: { globals: globals.node } },
];
