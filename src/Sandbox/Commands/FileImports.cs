using Wasmtime;

namespace QuilActors.Sandbox;

/// <summary>Binds the names and parameters of WASI's functions for files to one task's file system.</summary>
sealed class FileImports(Linker linker, CallContext call, MemoryFileSystem files, DescriptorTable table)
{
    /// <summary>An error is an exception, which takes the host much longer than a call.</summary>
    const int ErrorFuel = 50_000;

    readonly FileCalls _calls = new(call, files, table);

    public void Define()
    {
        DefineContent();
        DefineDescriptors();
        DefinePaths();
    }

    void DefineContent()
    {
        Define("fd_read", "iiii", a => _calls.Read(a[0], a[1], a[2], offset: null, a[3]));
        Define("fd_pread", "iiili", a => _calls.Read(a[0], a[1], a[2], a.Wide(3), a[4]));
        Define("fd_write", "iiii", a => _calls.Write(a[0], a[1], a[2], offset: null, a[3]));
        Define("fd_pwrite", "iiili", a => _calls.Write(a[0], a[1], a[2], a.Wide(3), a[4]));
        Define("fd_seek", "ilii", a => _calls.Seek(a[0], a.Wide(1), (SeekOrigin)a[2], a[3]));
        Define("fd_tell", "ii", a => _calls.Seek(a[0], 0, SeekOrigin.Current, a[1]));
        Define("fd_allocate", "ill", a => _calls.Allocate(Writable(a[0]), a.Wide(1), a.Wide(2)));
        Define("fd_filestat_set_size", "il", a => _calls.SetSize(Writable(a[0]), a.Wide(1)));
        Define("fd_readdir", "iiili", a => _calls.List(table[a[0]], a[1], a[2], a.Wide(3), a[4]));
        Define("fd_advise", "illi", a => table.Seekable(a[0]));
        Define("fd_sync", "i", a => Return(a[0], Errno.Success));
        Define("fd_datasync", "i", a => Return(a[0], Errno.Success));
    }

    void DefineDescriptors()
    {
        Define("fd_close", "i", a => table.Close(a[0]));
        Define("fd_renumber", "ii", a => table.Renumber(a[0], a[1]));
        Define("fd_fdstat_get", "ii", a => _calls.GetStatus(table[a[0]], a[1]));
        Define("fd_fdstat_set_flags", "ii", a => table[a[0]].Flags = (ushort)a[1]);
        Define("fd_fdstat_set_rights", "ill", a => Return(a[0], Errno.NotSupported));
        Define("fd_filestat_get", "ii", a => _calls.GetStatus(table[a[0]].Node, a[1]));
        Define("fd_filestat_set_times", "illi", a => _calls.SetTimes(table[a[0]].Node, a.Wide(1), a.Wide(2), a[3]));
        Define("fd_prestat_get", "ii", a => _calls.GetPreopened(table[a[0]], a[1]));
        Define("fd_prestat_dir_name", "iii", a => _calls.GetPreopenedName(table[a[0]], a[1], a[2]));
        Define("sock_shutdown", "ii", a => Return(a[0], Errno.NotSocket));
    }

    void DefinePaths()
    {
        var path = _calls.Resolve;
        Define("path_open", "iiiiillii", a => _calls.Open(path(a[0], a[2], a[3]), a[4], a.Wide(5), a[7], a[8]));
        Define("path_create_directory", "iii", a => files.Create(path(a[0], a[1], a[2]), NodeType.Folder));
        Define("path_remove_directory", "iii", a => files.Remove(path(a[0], a[1], a[2]), NodeType.Folder));
        Define("path_unlink_file", "iii", a => files.Remove(path(a[0], a[1], a[2]), NodeType.File));
        Define("path_rename", "iiiiii", a => files.Rename(path(a[0], a[1], a[2]), path(a[3], a[4], a[5])));
        Define("path_filestat_get", "iiiii", a => _calls.GetStatus(path(a[0], a[2], a[3]).Require(), a[4]));
        Define("path_filestat_set_times", "iiiilli",
            a => _calls.SetTimes(path(a[0], a[2], a[3]).Require(), a.Wide(4), a.Wide(5), a[6]));
        // realpath relies on this error for a file that is not a link.
        Define("path_readlink", "iiiiii",
            a => Return(a[0], path(a[0], a[1], a[2]).Find() is null ? Errno.NoEntry : Errno.Invalid));
        Define("path_link", "iiiiiii", a => Return(a[0], Errno.NotSupported));
        Define("path_symlink", "iiiii", a => Return(a[2], Errno.NotSupported));
    }

    MemoryNode Writable(int descriptor) => table.Seekable(descriptor, OpenNode.WriteRight).Node;

    /// <summary>For a function that only checks its descriptor.</summary>
    void Return(int descriptor, int errno)
        => WasiError.ThrowIf(table[descriptor] is not null && errno != Errno.Success, errno);

    /// <param name="parameters">A letter for each: <c>i</c> for 32 bits and <c>l</c> for 64.</param>
    void Define(string name, string parameters, Action<Arguments> body)
        => linker.DefineFunction(WasiImports.Wasi, name, (_, arguments, results) =>
        {
            call.Charge(CallContext.ImportFuel);
            try
            {
                body(new(arguments));
                results[0] = Errno.Success;
            }
            catch (WasiError error)
            {
                call.Charge(ErrorFuel);
                results[0] = error.Number;
            }
        }, [.. parameters.Select(static kind => kind == 'l' ? ValueKind.Int64 : ValueKind.Int32)], [ValueKind.Int32]);

    readonly ref struct Arguments(ReadOnlySpan<ValueBox> values)
    {
        readonly ReadOnlySpan<ValueBox> _values = values;

        public int this[int index] => _values[index].AsInt32();

        public long Wide(int index) => _values[index].AsInt64();
    }
}
