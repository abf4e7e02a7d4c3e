defmodule Starling.MixProject do
  use Mix.Project

  def project do
    [
      app: :starling,
      version: "0.1.0",
      elixir: "~> 1.14",
      description: "Shared data, locks, tags, topics and shards of a Starling swarm, for Elixir",
      deps: []
    ]
  end

  def application, do: [extra_applications: [:logger]]
end
