namespace QuilActors.Sandbox;

/// <summary>Error numbers of WASI preview 1.</summary>
static class Errno
{
    public const int Success = 0, BadDescriptor = 8, Invalid = 28, NotImplemented = 52, NotSeekable = 70;
}
