// Checks the JSDoc types of the given files. tsc would also report the files that they import, which may be untyped.
import ts from "typescript";

const files = process.argv.slice(2);
const program = ts.createProgram(files, {
  allowJs: true,
  checkJs: true,
  strict: true,
  noEmit: true,
  target: ts.ScriptTarget.ES2023,
  module: ts.ModuleKind.ES2022,
  moduleResolution: ts.ModuleResolutionKind.Bundler,
  types: [],
});
const findings = files.flatMap((name) => {
  const file = program.getSourceFile(name);
  if (!file) {
    throw new Error(`cannot read ${name}`);
  }
  return [...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file)];
});
process.stdout.write(ts.formatDiagnostics(findings, ts.createCompilerHost({})));
process.exitCode = findings.length === 0 ? 0 : 1;
