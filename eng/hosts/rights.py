#!/usr/bin/env python3
"""Shows that the tests of the dishonest host fail without each guard of docs/internals/hosts.md. It builds a copy of
the last commit once, in which the variable QUIL_WITHOUT switches off one guard."""
import argparse
import os
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "databases"))

from guards import add_switches
from network import HERE, require, say

NEVER, ALWAYS = "(!OFF && (SAME))", "(OFF || (SAME))"

# The file, a text in it, and its replacement. There, SAME is that text, and OFF is true without the guard.
GUARDS = {
    "user": ("HostRights", "tx.User != Call.Root", NEVER),
    "removed": ("HostRights", "HostRows.Find(tx, key)", "SAME ?? (OFF ? HostRows.FindRemoved(tx, key) : null)"),
    "unlisted": ("HostRights", '_ => throw new Refusal(Refusal.Denied, "a host may',
                 '_ when OFF => Respond(new(service, action, "", "", input)), SAME'),
    "input-size": ("HostRights", "r.Bytes(HostedCalls.InputBytesMax)", "r.Bytes(OFF ? r.Remaining : 512 << 10)"),
    "json": ("HostRights", "fault is JsonException or InvalidOperationException", NEVER),
    "binary": ("HostRights", "catch (InvalidDataException)", "SAME when (!OFF)"),
    "pool": ("HostRoles", "var isInPool =", "SAME OFF ||"),
    "reader": ("HostRoles", "MayUploadSnapshot || IsStandby", "SAME || OFF"),
    "primary": ("HostRoles", "primary.Member == Host", ALWAYS),
    "tunnel-role": ("LinkRules", "source!.Plan!.Members().Contains(host.Key)", ALWAYS),
    "tunnel-pool": ("LinkRules", "source.Pool == host.Pool", ALWAYS),
    "tunnel-link": ("LinkRules", "Find(source, use.Name)?.Ports.Contains(use.Port) == true", ALWAYS),
    "password": ("HostedInstances", 'Input.IsName(password, PasswordCharsMax, "._-")', ALWAYS),
    "instance": ("HostedInstances", "instance.Member == host.Key", ALWAYS),
    "name": ("HostedInstances", "instance, host.Name)", "instance, OFF ? request.Node! : host.Name)"),
    "text-length": ("HostedInstances", "bounded.Length + rune.Utf16SequenceLength > TextCharsMax", NEVER),
    "control": ("HostedInstances", "Rune.IsControl(rune)", NEVER),
    "lines": ("HostedInstances", "TakeLast(LinesMax)", "TakeLast(OFF ? 999 : LinesMax)"),
    "note": ("HostedInstances", "Bound(request.Note)", "OFF ? request.Note : SAME"),
    "state": ("HostedInstances", "!Enum.IsDefined(claimed.State)", NEVER),
    "code": ("HostedInstances", "InstanceBackoff.CodeOf(claimed.Error)?.Length > CodeCharsMax", NEVER),
    "in-service": ("HostedInstances", "instance.IsOneOff", ALWAYS),
    "services": ("HostedInstances", "return string.Join(", "return OFF ? names : string.Join("),
    "migration": ("HostedLog", "=> role.Primary?.Id == instance.Id",
        "=> OFF ? round : role.Primary?.Id == instance.Id"),
    "serial": ("HostedLog", "role.App.Serial != claimed!.Serial", NEVER),
    "token": ("HostedLog", "AppLeases.Require(", "if (!OFF) SAME"),
    "log": ("HostedLog", "one.Id == request.Id", ALWAYS),
    "damage": ("HostedLog", "Math.Min(seen.Sequence, database.Head.Sequence)", "OFF ? seen.Sequence : SAME"),
    "read-name": ("HostedLog", "HistoryReads.Primary", "OFF ? read.Reader : SAME"),
    "batch-image": ("HostedLog", "!uploads.Allows(image)", NEVER),
    "batch-kind": ("HostedLog", "!role.Primary!.Generation.HasVolume", NEVER),
    "batch-key": ("HostedLog", "batch.Objects != ChunkObjects.None", NEVER),
    "batch-size": ("HostedLog", "uploads.Claim(", "if (!OFF) SAME"),
    "batch-pages": ("HostedLog", "Math.Min(batch.Pages, pagesMax)", "(OFF ? batch.Pages : SAME)"),
    "batch-mark": ("HostedLog", "MarkHosted(tx, database);", "if (!OFF) SAME"),
    "snapshot-mark": ("HostedSnapshots", "HostedLog.MarkHosted(", "if (!OFF) SAME"),
    "batch-rows": ("HostedLog", "own > 0", NEVER),
    "draft-open": ("HostedSnapshots", "&& IsOpenTo(role, database, record)",
        "&& (OFF || IsOpenTo(role, database, record))"),
    "draft-role": ("HostedSnapshots", "role.MayUploadSnapshot", ALWAYS),
    "draft-record": ("HostedSnapshots", "Abandon(tx, draft)", "Abandon(tx, OFF ? named : draft)"),
    "draft-sequence": ("HostedSnapshots", "record.Import!.StartsWith(prefix, StringComparison.Ordinal)", ALWAYS),
    "draft-future": ("HostedSnapshots", "request.Sequence > database.Head.Sequence", NEVER),
    "drafts": ("HostedSnapshots", "count >= DraftsMax", NEVER),
    "snapshots": ("HostedSnapshots", ">= SnapshotsMax", "SAME && !OFF"),
    "repair": ("HostedSnapshots", "!.Shared?.LostFiles is null", "SAME && !OFF"),
    "snapshot-key": ("HostedSnapshots", "ChunkObjects(draft.Import!",
        "ChunkObjects(OFF ? claimed.Objects.Prefix : draft.Import!"),
    "list-key": ("HostedSnapshots", "draft.Import + SharedContent.ListFolder", "OFF ? claimed.List.Prefix : SAME"),
    "list-length": ("HostedSnapshots", "claimed.List is not { Count: <= ListChunksMax }",
                    "(OFF ? claimed.List is null : SAME)"),
    "snapshot-position": ("HostedSnapshots", "at.Sequence <= database.Head.Sequence", ALWAYS),
    "snapshot-time": ("HostedSnapshots", "at.Time <= latest", ALWAYS),
    "snapshot-image": ("HostedSnapshots", "uploads.Allows(at.Image)", ALWAYS),
    "snapshot-base": ("HostedSnapshots", "claimed.Base > position.Sequence", NEVER),
    "snapshot-size": ("HostedSnapshots", "uploads.Claim(objects);", "if (!OFF) SAME"),
    "data-size": ("HostedSnapshots", "uploads.Claim(claimed.NewBytes);", "if (!OFF) SAME"),
    "log-size": ("HostedSnapshots", "Math.Clamp(claimed.LogBytes,", "OFF ? claimed.LogBytes : SAME"),
    "object-read": ("HostedObjects", "BranchHolds.Holds(tx, one.Id, id)", ALWAYS),
    "object-name": ("HostedObjects", 'Input.IsName(key, key.Length, "/-")', ALWAYS),
    "object-token": ("HostedObjects", "AppLeases.IsHeld(tx, role.App.Serial, database.Token)", ALWAYS),
    "object-write": ("HostedObjects", "IsOfDraft(role, database, key[..index])", ALWAYS),
    "segments": ("HostedObjects", ">= SmallSegmentsMax", ">= (OFF ? int.MaxValue : SmallSegmentsMax)"),
    "archive": ("HostedObjects", "archive.Sha256 == request.Key", ALWAYS),
    "archive-pool": ("HostedObjects", "role.IsInPool", ALWAYS),
    "uploads": ("HostUploadBudget", "row.Bytes + cost <= limit", ALWAYS),
    "counts": ("HostUploadBudget", "age < CountPauseMs", NEVER),
    "feed": ("HostAssignment", "var given = Begin(app, app.Version, app.Domains);",
             "var given = OFF ? entry : Begin(app, app.Version, app.Domains);"),
    "leaving": ("HostAssignment", "role.IsInPool", ALWAYS),
    "last-copy": ("HostAssignment", "database.DamagedUpTo is null", ALWAYS),
    "key": ("AppKeys", "!HostRoles.IsInPool(", "!OFF && SAME"),
    "holds": ("PoolHolds", "related.Contains(one.Id)", NEVER),
}

# The slower ones run only if the others pass.
TESTS = ("DishonestHostTests|HostedGrowthTests|HostAssignmentTests", "MutatedHostCallTests")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("guards", nargs="*", help=f"of {', '.join(GUARDS)} (default: all)")
    guards = parser.parse_args().guards or GUARDS
    with tempfile.TemporaryDirectory(prefix="quil-guards-") as work:
        subprocess.run(["git", "clone", "--quiet", HERE.parents[1], work], check=True)
        add_switches(Path(work), GUARDS)
        project = Path(work, "tests/Protocols.Tests")
        subprocess.run(["dotnet", "build", project, "-c", "Release", "-p:RunAnalyzers=false",
                        "-p:TreatWarningsAsErrors=false"], check=True)
        assembly, = project.glob("bin/Release/*/QuilActors.Protocols.Tests.dll")

        def passes_without(guard: str) -> bool:
            passes = all(subprocess.run(["dotnet", "vstest", assembly, f"--TestCaseFilter:{tests}"], check=False,
                                        env=os.environ | {"QUIL_WITHOUT": guard},
                                        capture_output=True).returncode == 0 for tests in TESTS)
            say(f"without {guard}: the tests {'pass' if passes else 'fail'}")
            return passes

        require(passes_without("none"), "the tests fail with all guards")
        untested = [guard for guard in guards if passes_without(guard)]
        require(not untested, f"no test needs these guards: {', '.join(untested)}")
    say("PASSED")


if __name__ == "__main__":
    main()
