defmodule Shop.MixProject do
  use Mix.Project

  def project do
    [app: :shop, version: "1.0.0", deps: [{:starling, path: "../../../modules/elixir"}]]
  end
end
