using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Files;

public class ObjectConditionTests
{
    const string ETag = "000000000000000000000000000000ff";

    static readonly FileBody _file = new("k", 7, "", "docs", 255, false, 5_900, default, [new Attempt(1, 7)], []);

    static ObjectCondition Match(params string[] tags) => new() { Match = tags };

    static ObjectCondition NoneMatch(params string[] tags) => new() { NoneMatch = tags };

    public static IEnumerable<object[]> Conditions
        => new TheoryData<ObjectCondition, ConditionVerdict, ConditionVerdict>
        {
            { ObjectCondition.None, ConditionVerdict.Holds, ConditionVerdict.Holds },
            { Match(ETag), ConditionVerdict.Holds, ConditionVerdict.Missing },
            { Match("*"), ConditionVerdict.Holds, ConditionVerdict.Missing },
            { Match("other"), ConditionVerdict.Fails, ConditionVerdict.Missing },
            { Match("other", ETag), ConditionVerdict.Holds, ConditionVerdict.Missing },
            { Match(""), ConditionVerdict.Fails, ConditionVerdict.Missing },
            { NoneMatch("*"), ConditionVerdict.Fails, ConditionVerdict.Holds },
            { NoneMatch(ETag), ConditionVerdict.Fails, ConditionVerdict.Holds },
            { NoneMatch("other"), ConditionVerdict.Holds, ConditionVerdict.Holds },
            { new() { Size = 7 }, ConditionVerdict.Holds, ConditionVerdict.Missing },
            { new() { Size = 8 }, ConditionVerdict.Fails, ConditionVerdict.Missing },
            { new() { Modified = At(5_000) }, ConditionVerdict.Holds, ConditionVerdict.Missing },
            { new() { Modified = At(6_000) }, ConditionVerdict.Fails, ConditionVerdict.Missing },
            { new() { UnmodifiedSince = At(5_000) }, ConditionVerdict.Holds, ConditionVerdict.Holds },
            { new() { UnmodifiedSince = At(4_999) }, ConditionVerdict.Fails, ConditionVerdict.Holds },
            { Match(ETag) with { Size = 8 }, ConditionVerdict.Fails, ConditionVerdict.Missing },
        };

    [Theory]
    [MemberData(nameof(Conditions))]
    void A_condition_is_checked_against_the_object_or_its_absence(
        ObjectCondition condition, ConditionVerdict there, ConditionVerdict absent)
    {
        Assert.Equal(there, condition.Check(_file));
        Assert.Equal(absent, condition.Check(null));
        Assert.Equal(condition == ObjectCondition.None, condition.IsNone);
    }

    static Instant At(long milliseconds) => Instant.FromUnixMilliseconds(milliseconds);
}
