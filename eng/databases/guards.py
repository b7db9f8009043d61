#!/usr/bin/env python3
"""Shows that the volume campaign fails without each guard of docs/internals/databases.md#extents. It builds a
copy of the last commit once, in which the variable QUIL_WITHOUT switches off one guard."""
import argparse
import os
import subprocess
import tempfile
from pathlib import Path

from network import HERE, require, say

# The file, a text in it, and its replacement. There, SAME is that text, and OFF is true without the guard.
GUARDS = {
    "1-gate": ("OutputGate", "WaitAsync(isEnabled)", "WaitAsync(isEnabled && !OFF)"),
    "1-change-ends-extent": ("ContentEditor", "var replaced =", "SAME OFF ? [] :"),
    "2-snapshots": ("KeptObjects", "one.Shared?.Base < oldest", "!OFF && SAME"),
    "2-deletions": ("KeptObjects", "one is { IsClaimed: false, From: > 0 }", "!OFF && SAME"),
    "2-unreadable-list": ("HistoryEraser", "listed.ForEach(one => unused.Remove(one.Key))", "SAME, _ => OFF"),
    "3-base-retained": ("DatabaseRows", "shared?.Base is { } sequence", "!OFF && SAME"),
    "3-unlisted-dissolve": ("ObjectSelector", "one.Sequence <= bound", "!OFF && SAME"),
    "4-hold": ("DatabaseRetention", "one.Shared?.UsesOrigin == true", "!OFF && SAME"),
    "4-inherited-hold": ("BranchHolds", "snapshot.Shared?.UsesOrigin == true", "!OFF && SAME"),
    "5-read-back": ("ManifestUpload", "await SharedObjects.ReadAsync(store, keys);", "if (!OFF) SAME"),
    "5-eviction": ("ExtentServer", "var isVerified =", "SAME (OFF && action == ExtentAction.Evict) ||"),
    "5-set-aside": ("SetAsideContent", "File.Exists(_mark) || (isLastCopy && Count == 0)", "!OFF && (SAME)"),
    "5-read-before-drop": ("ExtentVerifier", "unread.Count == 0", "OFF || SAME"),
    "6-no-zeros": ("ContentEditor", "ExtentTable.Absent(inode, offset, offset + blocks.Length)", "OFF ? [] : SAME"),
    "6-sum": ("ExtentTable", "writes.TryRead(extent, Buffer.AsSpan(0, extent.Length), _hashes)", "SAME || OFF"),
    "6-primary-read": ("HistoryReads", "AppLeases.IsHeld(", "!OFF && SAME"),
    "7-names": ("SharedSnapshot", "if (extent.Source.IsLost", "SAME && !OFF"),
    "7-standby": ("StandbyExtents", "plan.Snapshot != _checked", "!OFF && SAME"),
    "7-one-file": ("ReplayGaps", "unreadable.IsFinal", "!OFF && SAME"),
    "8-blocks": ("CheckedBlocks", "VolumeHashes.OfBlock(inode.Id, from + at, blocks.Slice(at, Block)) == expected",
                 "(OFF || SAME)"),
    "9-unread": ("DatabaseRestore", "batch.KeysOf(areBulk: false)", "OFF ? batch.Objects.Keys() : SAME"),
    "9-read-back": ("PrimaryExtents", "now >= _readBackAt", "!OFF && SAME"),
    "9-read-back-idle": ("VolumeKeeper", "copy.Extents is { } state && !app.IsNodeStopping", "!OFF && SAME"),
    "9-rebuild": ("RegionRebuilder", "AddIfWithin(inode, _batch", "AddIfWithin(OFF ? 0 : inode, _batch"),
}

TEST = """
namespace QuilActors.Simulation.Tests.Apps;

public sealed class RemovedGuardTests(Xunit.Abstractions.ITestOutputHelper output)
{
    public static TheoryData<string> Guards => [.. Environment.GetEnvironmentVariable("QUIL_GUARDS")!.Split(' ')];

    [Theory]
    [MemberData(nameof(Guards))]
    public void The_campaign_fails_without(string guard)
    {
        Environment.SetEnvironmentVariable("QUIL_WITHOUT", guard);
        // Some guards matter only in few seeds.
        var failure = Enumerable.Range(0, 48).Select(seed =>
        {
            using var site = new VolumeSite((ulong)seed + 1, logsCuts: seed % 4 != 1);
            return Record.Exception(new VolumeCampaign(site, seed).Run);
        }).FirstOrDefault(one => one is not null);
        output.WriteLine($"{failure?.Message}");
        Assert.Equal(guard == "none", failure is null);
    }
}
"""


def add_switches(checkout: Path, guards: dict[str, tuple[str, str, str]]) -> None:
    for name, (file, text, replacement) in guards.items():
        path, = (checkout / "src").rglob(f"{file}.cs")
        require(path.read_text().count(text) == 1, f"{path} no longer has the guard {name}")
        switch = f'(System.Environment.GetEnvironmentVariable("QUIL_WITHOUT") == "{name}")'
        path.write_text(path.read_text().replace(text, replacement.replace("SAME", text).replace("OFF", switch)))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("guards", nargs="*", help=f"of {', '.join(GUARDS)} (default: all)")
    guards = parser.parse_args().guards or GUARDS
    with tempfile.TemporaryDirectory(prefix="quil-guards-") as work:
        subprocess.run(["git", "clone", "--quiet", HERE.parents[1], work], check=True)
        add_switches(Path(work), GUARDS)
        project = Path(work, "tests/Simulation.Tests")
        (project / "RemovedGuardTests.cs").write_text(TEST)
        subprocess.run(["dotnet", "test", project, "-c", "Release", "-p:RunAnalyzers=false", "-p:QuilJs=off",
                        "--filter", "RemovedGuardTests", "--logger", "console;verbosity=detailed"],
                       env=os.environ | {"QUIL_GUARDS": " ".join(["none", *guards])}, check=True)
    say("PASSED")


if __name__ == "__main__":
    main()
