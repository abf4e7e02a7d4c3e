defmodule StarlingTest do
  use ExUnit.Case, async: true

  @generated [:child_spec, :code_change, :handle_call, :handle_cast, :terminate, :__struct__]

  test "each function has a spec" do
    lacking =
      for module <- [_ | _] = Application.spec(:starling, :modules),
          not String.starts_with?(inspect(module), "Starling.Test."),
          {:ok, specs} = Code.Typespec.fetch_specs(module),
          {name, _} <- module.__info__(:functions),
          name not in @generated and not Enum.any?(specs, &match?({{^name, _}, _}, &1)),
          do: {module, name}

    assert lacking == []
  end
end
