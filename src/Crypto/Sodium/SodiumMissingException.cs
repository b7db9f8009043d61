namespace QuilActors.Crypto.Sodium;

/// <summary>libsodium could not be loaded or initialised. The message names the system package to install, so the CLI
/// prints it unchanged.</summary>
sealed class SodiumMissingException(string cause)
    : Exception($"libsodium cannot be used ({cause}); on Debian or Ubuntu: apt-get install libsodium23");
