using Wasmtime;

namespace QuilActors.Sandbox.Tests;

/// <summary>WASI programs in the WebAssembly text format.</summary>
static class Wat
{
    /// <summary>Makes the host call <c>{}</c> and outputs the response.</summary>
    public const string RelayHostCall = """
        (local.set $n (call $ask (i32.const 32) (i32.const 3))) (call $take (i32.const 64))
        (call $write (i32.const 1) (i32.const 64) (local.get $n))
        """;

    public static TestGuest Of(string module) => new(("main.wasm", Module.ConvertText(module)));

    /// <summary>The program has 8 MiB of memory, free from address 64. <c>$head</c> outputs an empty head.</summary>
    public static TestGuest Command(string body) => Of($$"""
        (module
          (import "wasi_snapshot_preview1" "fd_write" (func $fd_write (param i32 i32 i32 i32) (result i32)))
          (import "wasi_snapshot_preview1" "fd_read" (func $fd_read (param i32 i32 i32 i32) (result i32)))
          (import "wasi_snapshot_preview1" "random_get" (func $random (param i32 i32) (result i32)))
          (import "wasi_snapshot_preview1" "proc_exit" (func $exit (param i32)))
          (import "quil" "ask" (func $ask (param i32 i32) (result i32)))
          (import "quil" "take" (func $take (param i32)))
          (memory (export "memory") 128)
          (data (i32.const 32) "{}\n")
          (func $vector (param i32 i32) (result i32 i32 i32)
            (i32.store (i32.const 0) (local.get 0)) (i32.store (i32.const 4) (local.get 1))
            (i32.const 0) (i32.const 1) (i32.const 8))
          (func $write (param i32 i32 i32)
            (drop (call $fd_write (local.get 0) (call $vector (local.get 1) (local.get 2)))))
          (func $head (call $write (i32.const 1) (i32.const 32) (i32.const 3)))
          (func $echo
            (drop (call $fd_read (i32.const 0) (call $vector (i32.const 64) (i32.const 8000000))))
            (call $write (i32.const 1) (i32.const 64) (i32.load (i32.const 8))))
          (func $main (export "_start") (local $n i32) {{body}}))
        """);
}
