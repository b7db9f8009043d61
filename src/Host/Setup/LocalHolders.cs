using System.Net;
using QuilActors.Hocon;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Host.Setup;

/// <summary>Creates the holders of a local network. Their folders are the only record of them.</summary>
static class LocalHolders
{
    /// <summary>Call it after <see cref="DevnetSetup.Prepare"/>.</summary>
    /// <param name="count">Null for the holders that the home has.</param>
    /// <param name="sizeBytes">Null keeps each holder's size; a new one gets that of the one before it.</param>
    /// <param name="skip">Told about a holder that cannot be prepared. The network runs without it.</param>
    /// <exception cref="SetupException">A port is in use.</exception>
    public static IReadOnlyList<NodeLayout> Prepare(
        DevnetLayout layout, int? count, long? sizeBytes, Action<SetupException> skip)
    {
        var all = HolderFiles.Local(layout.Home, layout.BasePort);
        var (prepared, size) = (new List<NodeLayout>(), sizeBytes);
        foreach (var holder in count is { } wanted ? all.Take(wanted) : all.Where(IsOurs))
        {
            try
            {
                if (File.Exists(holder.Layout.ConfigFile))
                    size = IsOurs(holder) ? sizeBytes ?? SizeOf(holder) : throw Foreign(holder);
                var account = new AccountKey(SecretFile.ReadKey(layout.ClusterKeyFile)).PublicKey;
                (holder with { Heading = HolderFiles.UpHeading, Account = account, SizeBytes = size }).Write();
                holder.Store.Require();
                prepared.Add(holder.Layout);
            }
            catch (SetupException e)
            {
                skip(e);
            }
        }
        foreach (var (name, port) in prepared.SelectMany(static one => one.Ports.Select(port => (one.Name, port))))
            FreePort.Require(IPAddress.Loopback, port, name, "choose others with --base-port N");
        return prepared;
    }

    static bool IsOurs(HolderFiles holder) => File.Exists(holder.Layout.ConfigFile)
        && File.ReadLines(holder.Layout.ConfigFile).FirstOrDefault() == HolderFiles.UpHeading;

    public static long? SizeOf(HolderFiles holder) => SettingsOf(holder).BytesOrNull("size");

    public static int CoresOf(HolderFiles holder) => SettingsOf(holder).Int("cores");

    public static TicketSettings TicketsOf(HolderFiles holder)
        => TicketSettings.Read(SettingsOf(holder), hasMarket: true);

    static HoconReader SettingsOf(HolderFiles holder) => new HoconReader(
        SettingsLoader.LoadTree([holder.Layout.ConfigFile], []), "quil", new SettingsProblems()).Child("holder");

    static SetupException Foreign(HolderFiles holder) => new(
        $"{holder.Name} was not created by `quil up`, so it is left alone",
        $"start it with: quil run --config {ShellWord.Quote(holder.Layout.ConfigFile)}");
}
