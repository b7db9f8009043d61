namespace QuilActors.Protocols.Stripes;

/// <summary>What work on stripes waits for.</summary>
/// <param name="Text">It continues the sentence "the work needs".</param>
/// <param name="IsOfSpace">Whether further holders would end the wait.</param>
sealed record Shortfall(string Text, bool IsOfSpace = false)
{
    public override string ToString() => Text;
}
