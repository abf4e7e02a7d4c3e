defmodule Starling.MixProject do
  use Mix.Project

  @version "0.1.0"
  @source "https://starling.example/starling"

  def project do
    [
      app: :starling,
      version: @version,
      elixir: "~> 1.14",
      description: "Shared data, locks, tags, topics and shards of a Starling swarm, for Elixir",
      elixirc_paths: if(Mix.env() == :test, do: ["lib", "test/support"], else: ["lib"]),
      deps: deps(Mix.env()),
      name: "Starling",
      source_url: @source,
      package: [
        licenses: ["Apache-2.0"],
        links: %{"Source" => @source},
        files: ~w(lib mix.exs .formatter.exs README.md LICENSE)
      ],
      docs: docs()
    ]
  end

  def application, do: [mod: {Starling.Application, []}, extra_applications: [:logger]]

  # Only for publishing, so that the package builds without Hex.
  defp deps(:docs), do: [{:ex_doc, "~> 0.34", only: :docs, runtime: false}]
  defp deps(_env), do: []

  defp docs do
    [
      main: "readme",
      extras: ["README.md"],
      source_url_pattern: "#{@source}/blob/v#{@version}/modules/elixir/%{path}#L%{line}",
      groups_for_modules: [
        "Shared data": [Starling.Map, Starling.Set, Starling.Counter],
        Coordination: [Starling.Lock, Starling.Singleton, Starling.Shards, Starling.Name],
        "Tags and topics": [Starling.Tags, Starling.Topic]
      ]
    ]
  end
end
