namespace QuilActors.Protocols.Services.Access;

/// <summary>One action that policies are asked about for an operation.</summary>
/// <param name="Operation">With its service, like <c>s3:CopyObject</c>.</param>
/// <param name="Action">Like <c>s3:PutObject</c>.</param>
/// <param name="Keys">The condition keys that it supplies besides the <see cref="ConditionKeys.General"/> ones.</param>
sealed record OperationRow(string Operation, string Action, ResourceForm[] Resources, string[] Keys)
{
    /// <summary>Which requests need the action, or on what; null for the operation's main action.</summary>
    public string? When { get; init; }

    /// <summary>The action needs no Allow, but a Deny of it refuses the request.</summary>
    public bool IsDenyOnly { get; init; }

    public bool Supplies(string stem) => Keys.Contains(stem, StringComparer.OrdinalIgnoreCase);
}
