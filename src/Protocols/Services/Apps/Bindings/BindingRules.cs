namespace QuilActors.Protocols.Services.Apps;

/// <summary>Checks a host call against the bindings of the version that makes it. The policies of the app's user and of
/// the resource are checked in addition, by each service.</summary>
static class BindingRules
{
    /// <summary>Whether an operation has no effect outside the guest.</summary>
    public static bool IsReadOnly(string op) => op is "bucket.get" or "bucket.head" or "bucket.list" or "graph.query"
        or "graph.get" or "key.encrypt" or "key.decrypt" or "key.sign" or "key.verify";

    /// <summary>The binding that the host call names.</summary>
    /// <exception cref="Refusal">The app has no binding of that name and kind.</exception>
    public static AppBinding Binding(this HostCall call, BindingKind kind)
    {
        var name = call.Head.Required("binding", 256);
        return call.App.Manifest.Bindings.FirstOrDefault(binding => binding.Name == name && binding.Kind == kind)
            ?? throw Lacks($"the app has no {KeyOf(kind)} binding {name}", new AppBinding(name, kind, "NAME"));
    }

    /// <exception cref="Refusal">The app has no such binding, or it is read-only.</exception>
    public static AppBinding WritableBinding(this HostCall call, BindingKind kind)
    {
        var binding = call.Binding(kind);
        return binding.CanWrite
            ? binding
            : throw Lacks($"{binding.Name} is read-only", binding with { CanWrite = true });
    }

    /// <summary>A denial that names the line of app.conf which would allow the request.</summary>
    public static Refusal Lacks(string problem, AppBinding needed)
    {
        var prefix = needed.Prefix.Length > 0 ? $", prefix = \"{needed.Prefix}\"" : "";
        return new Refusal(Refusal.Denied, $"{problem}; app.conf needs: bindings.{needed.Name} "
            + $"{{ {KeyOf(needed.Kind)} = \"{needed.Target}\"{prefix}{(needed.CanWrite ? ", write = true" : "")} }}");
    }

    static string KeyOf(BindingKind kind) => kind.ToString().ToLowerInvariant();
}
