# Compiles Elixir files, and checks them with Dialyzer.
# usage: elixir lint/dialyzer.exs WORK_FOLDER FILE...
#
# A table of all types of OTP and Elixir takes minutes to build. This one has only the modules for
# processes, whose results the package depends on most; functions of others may return anything.
[work | files] = System.argv()
known = [:erlang, :pg, Application, GenServer, Node, Process, Supervisor]
version = :erlang.phash2({known, :erlang.system_info(:version), System.version()})
table = ~c"lint/target/dialyzer-#{version}.plt"

beam = fn
  :erlang -> :code.where_is_file(~c"erlang.beam")
  module -> :code.which(module)
end

if not File.exists?(table) do
  fresh = ~c"#{work}/table.plt"
  :dialyzer.run(analysis_type: :plt_build, output_plt: fresh, files: Enum.map(known, beam))
  File.rename!(fresh, table)
end

{:ok, modules, _warnings} = Kernel.ParallelCompiler.compile_to_path(files, work)
beams = for module <- modules, do: ~c"#{work}/#{module}.beam"

findings =
  for {kind, _, _} = finding <- :dialyzer.run(plts: [table], files: beams),
      kind != :warn_unknown,
      do: IO.write(:dialyzer.format_warning(finding, :fullpath))

System.halt(if findings == [], do: 0, else: 1)
