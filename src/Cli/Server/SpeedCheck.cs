using QuilActors.Cli.Doctor;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Consensus;

namespace QuilActors.Cli.Server;

/// <summary>Judges whether a processor can keep the pace of a secure network.</summary>
static class SpeedCheck
{
    public const string Name = "speed";

    /// <summary>One for pulses and one for frames.</summary>
    const int CoresMin = 2;

    const string Remedy = "use a server with faster cores; if `quil doctor` finds no GMP, first install libgmp10";

    public static Finding ToFound(DelaySpeed speed) => speed.PulseSquarings >= Calibration.SquaringsMin
        ? Finding.Good(Name, speed.Describe(speed.PulseSquarings))
        : Finding.Fault(Name, string.Create(CultureInfo.InvariantCulture,
            $"one core does {speed.PulseSquarings:N0} squarings in {Calibration.PulseSeconds} s, but a secure "
            + $"network needs {Calibration.SquaringsMin:N0}"), Remedy);

    /// <summary>Where the genesis has the profile's own difficulty, the members may be just as slow.</summary>
    public static Finding ToRun(DelaySpeed speed, ConsensusProfile chain)
    {
        var (found, slot) = (speed.Describe(chain.MasterDifficulty), TimeSpan.FromMilliseconds(chain.SlotMilliseconds));
        return speed.TimeOf(chain.MasterDifficulty) <= slot ? Finding.Good(Name, found) : new(Name,
            chain.MasterDifficulty == ConsensusProfile.Mainnet.MasterDifficulty ? Health.Warning : Health.Fault,
            $"{found}, but this network has one every {Units.Duration(slot)}", Remedy);
    }

    public static IEnumerable<Finding> Cores(int count) => count >= CoresMin ? []
        : [Finding.Warning(Name, "this machine has one core, so frames will be late",
            "give it a core for pulses, one for frames, and if possible one for the rest")];

    /// <summary>Measures this machine for an existing network.</summary>
    public static IEnumerable<Finding> For(ConsensusProfile chain) => !chain.Secure ? []
        : [ToRun(DelaySpeed.MeasureCarefully(chain), chain), .. Cores(Environment.ProcessorCount)];
}
