namespace QuilActors.Sandbox;

/// <summary>The blocking counterpart of <see cref="IGuestHost"/>, as a guest's thread sees it.</summary>
interface INodeChannel
{
    /// <exception cref="GuestFault">The call's deadline passed.</exception>
    HostResponse Ask(GuestMessage request);

    void SendEarlyOutput(GuestMessage output);

    /// <summary>Blocks while the app's other calls use its share of the processors.</summary>
    /// <exception cref="GuestFault">The call's deadline passed.</exception>
    void AwaitTurn();
}
