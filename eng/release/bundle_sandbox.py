"""Makes the program of the node's child processes use the bundled runtime. The SDK publishes a referenced program as
one that needs an installed .NET."""
import json
import shutil
import sys
from pathlib import Path

lib = Path(sys.argv[1])
main, child = (json.loads((lib / f"{name}.runtimeconfig.json").read_text()) for name in ("quil", "QuilActors.Sandbox"))
main["runtimeOptions"]["configProperties"] = child["runtimeOptions"]["configProperties"]
(lib / "QuilActors.Sandbox.runtimeconfig.json").write_text(json.dumps(main, indent=2))
shutil.copyfile(lib / "quil.deps.json", lib / "QuilActors.Sandbox.deps.json")
