namespace QuilActors.Actors.Inspection;

/// <summary>Receives the usage of one bounded buffer.</summary>
/// <param name="pool">Its name in reports.</param>
/// <param name="fill">Items or bytes in it.</param>
/// <param name="max">Its limit.</param>
delegate void PoolGauge(string pool, long fill, long max);

/// <summary>An actor that buffers data from peers. A simulation checks the buffers' bounds after each turn.</summary>
interface IHasPools
{
    /// <summary>Reports each buffer. Must be fast and free of side effects.</summary>
    void Measure(PoolGauge gauge);
}
