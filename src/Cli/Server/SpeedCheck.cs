using QuilActors.Cli.Doctor;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Consensus;

namespace QuilActors.Cli.Server;

/// <summary>Judges whether a processor can keep the pace of a secure network.</summary>
static class SpeedCheck
{
    const string Name = "speed";

    /// <summary>One for pulses and one for frames.</summary>
    const int CoresMin = 2;

    const string Remedy = "use a server with faster cores; if `quil doctor` finds no GMP, first install libgmp10";

    /// <param name="wanted">The squarings of a pulse; null for as many as this machine manages.</param>
    public static Finding ToFound(DelaySpeed speed, uint? wanted)
    {
        var does = string.Create(CultureInfo.InvariantCulture,
            $"one core does {speed.PulseSquarings:N0} squarings in {Calibration.PulseSeconds} s");
        if (speed.PulseSquarings < Calibration.SquaringsMin)
        {
            return Finding.Fault(Name, string.Create(CultureInfo.InvariantCulture,
                $"{does}, but a secure network needs {Calibration.SquaringsMin:N0}"), Remedy);
        }
        return wanted > speed.PulseSquarings
            ? Finding.Fault(Name, $"{does}, which is less than --pulse-squarings", "lower that, or leave it out")
            : Finding.Good(Name, speed.Describe(wanted ?? speed.PulseSquarings));
    }

    /// <summary>Where the genesis has the profile's own difficulty, the members may be just as slow.</summary>
    /// <param name="measure">Called only for a secure network.</param>
    public static IEnumerable<Finding> ToRun(ConsensusProfile chain, Func<ConsensusProfile, DelaySpeed> measure)
    {
        if (!chain.Secure)
            return [];
        var (speed, pulse) = (measure(chain), chain.MasterDifficulty);
        var finding = speed.TimeOf(pulse).TotalMilliseconds <= chain.SlotMilliseconds
            ? Finding.Good(Name, speed.Describe(pulse))
            : new(Name, pulse == ConsensusProfile.Mainnet.MasterDifficulty ? Health.Warning : Health.Fault,
                $"{speed.Describe(pulse)}, but this network has one every {chain.SlotMilliseconds / 1_000} s", Remedy);
        return [finding, .. Cores(Environment.ProcessorCount)];
    }

    public static IEnumerable<Finding> Cores(int count) => count >= CoresMin ? []
        : [Finding.Warning(Name, "this machine has one core, so frames will be late",
            "give it a core for pulses, one for frames, and if possible one for the rest")];
}
