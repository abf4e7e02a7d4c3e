// Checks the JSDoc types of the given files. tsc would also report the files that they import, which may be untyped.
import { API, ModuleKind, ModuleResolutionKind, ScriptTarget, formatDiagnostics } from "typescript/sync";

const files = process.argv.slice(2);
using api = new API();
const program = api.createProgram(files, {
  allowJs: true,
  checkJs: true,
  strict: true,
  noEmit: true,
  target: ScriptTarget.ES2023,
  module: ModuleKind.ES2022,
  moduleResolution: ModuleResolutionKind.Bundler,
  types: [],
});
const findings = [
  ...program.getProgramDiagnostics(),
  ...program.getSyntacticDiagnostics(files),
  ...program.getSemanticDiagnostics(files),
];
process.stdout.write(formatDiagnostics(findings, program));
process.exitCode = findings.length === 0 ? 0 : 1;
