namespace QuilActors.Gateways.Builds;

/// <summary>The shell scripts of <see cref="GitSandbox"/>. They run in an empty, bare repository, and get the commit,
/// the folder of the build, and a text if a flag leads out of that folder.</summary>
static class GitScripts
{
    /// <summary>The exit code after which another attempt may succeed.</summary>
    public const string TemporaryFailure = "75";

    public const string Begin = """
        set -e
        fail() { printf '%s\n' "$1" >&2; exit 1; }
        command -v git >/dev/null || fail 'the member has no git; run `apt install git` on each member'
        git init -q --bare --template= "${TMPDIR:-/tmp}/git"
        cd "${TMPDIR:-/tmp}/git"
        git config core.quotePath false
        """;

    /// <summary>The fourth argument is the repository's URL.</summary>
    public const string Fetch = $"""
        git fetch -q --depth 1 --no-tags --no-auto-gc -- "$4" "$1" || exit {TemporaryFailure}
        commit=$1
        {Export}
        """;

    /// <summary>Further arguments are a commit that the history must have, and the shallow commits. The raw format also
    /// names the parents that a shallow clone lacks.</summary>
    public const string Receive = $$"""
        printf %s "$5" >shallow
        git index-pack --stdin >/dev/null
        commit=$(git rev-parse -q --verify "$1^{commit}") || fail 'this push has no commit; push a branch'
        [ -z "$4" ] || git log --pretty=raw $commit | grep -qxE "(commit|parent) $4" ||
          fail "this history lacks $4, which is live or being built; merge that, or push with -o force"
        {{Export}}
        """;

    /// <summary>A small commit can name the same folder very many times, so the count stops at the limit.</summary>
    const string RequireSmall = """
        git ls-tree -r -t -l $commit | awk '{ bytes += $4 } NR > 200000 || bytes > 2147483648 { exit 1 }' ||
          fail 'the commit has more than 2 GiB or 200,000 files; leave out what the app does not need'
        """;

    /// <summary>Decides whether the build may read other folders than its own, and hashes what it may read. The files
    /// of the folders above count too, apart from documents, since tools look there for their settings. A wrong "yes"
    /// costs only a build, so any hint is enough: a link, a workspace, more <c>..</c> in a row than lead to the folder,
    /// or <c>../</c> before the name of a folder above.</summary>
    const string Scope = """
        folder=$2 wide=$3
        [ "$(git cat-file -t "$commit:$folder" 2>/dev/null)" = tree ] || folder=
        own=$(git rev-parse "$commit:$folder")
        search() { git grep -qI "$@" $own -- "$files" ':!*.md'; }
        echo $own >inputs
        : >neighbours
        above=$folder
        while [ -n "$above" ]; do
          name=${above##*/}
          case $above in */*) above=${above%/*} ;; *) above= ;; esac
          git ls-tree "$commit:$above" | grep -v '^040000' |
            grep -viE '\.(md|txt)$|[[:space:]]licen[cs]e$' >>inputs || :
          git ls-tree -d --name-only "$commit:$above" | grep -vxF -e "$name" | sed 's,^,../,' >>neighbours
          ! git grep -qE '"workspaces"|^\[(tool\.uv\.)?workspace' "$commit:$above" -- \
            package.json pyproject.toml Cargo.toml || wide=yes
          ! git ls-tree --name-only "$commit:$above" | grep -qxE 'pnpm-workspace\.yaml|go\.work' || wide=yes
        done
        if [ -n "$folder" ]; then
          ! git ls-tree -r $own | grep -q '^120000' || wide=yes
          files='*' gap='[^.[:alnum:]]'
          [ ! -s neighbours ] || ! search -Ff neighbours || wide=yes
          files=':(glob)*'
          for depth in 0 1 2 3 4 5 6 7 8 9 10 11; do
            [ -n "$wide" ] || ! search -E "(^|$gap)\.\.($gap+\.\.){$depth}($gap|\$)" || wide=yes
            files="$files/*"
          done
        fi
        [ -z "$wide" ] || git rev-parse "$commit^{tree}" >inputs
        """;

    /// <summary>Submodules and the files of Git LFS are not in the commit. The build lacks one that lies in its folder
    /// and is not ignored, and one outside that its files name.</summary>
    const string RequireWhole = """
        mkdir -p empty info
        git cat-file blob $own:.quilignore >info/exclude 2>/dev/null || :
        remedy='commit its content instead, or list it in .quilignore if the app does without it'
        is_needed() {
          case $1 in
            "${folder:+$folder/}"*)
              ! git --work-tree=empty check-ignore -q --no-index -- "./${1#"${folder:+$folder/}"}" ;;
            *) files='*'; [ -n "$wide" ] && search -Fw -e "$(basename -- "$1")" -e "../$(dirname -- "$1")" ;;
          esac
        }
        git ls-tree -r $commit | grep '^160000' | cut -f2- >paths
        while IFS= read -r path; do
          case $2/ in "$path"/*) fail "the app's folder lies in the submodule $path; deploy that repository" ;; esac
          ! is_needed "$path/" || fail "the build would lack the submodule $path; $remedy"
        done <paths
        : >paths
        ! git grep -qE '^[^#]*filter=lfs' $commit -- .gitattributes '*/.gitattributes' ||
          git grep -lE '^oid sha256:[0-9a-f]{64}$' $commit | cut -d: -f2- >paths
        while IFS= read -r path; do
          ! is_needed "$path" || ! git cat-file blob "$commit:$path" | head -n 1 | grep -q '^version http' ||
            fail "the build would lack $path, which is in Git LFS; $remedy"
        done <paths
        """;

    /// <summary>Writes the tree as it is. The last line of standard error has the commit, the hash of the files that
    /// the build may read, and its author and subject.</summary>
    const string Export = $$"""
        {{RequireSmall}}
        {{Scope}}
        {{RequireWhole}}
        echo '* -export-ignore -export-subst' >info/attributes
        git -c tar.umask=022 archive --format=tar.gz -1 "$commit^{tree}"
        git log -1 --format="%H:$(git hash-object inputs):%an<%s" $commit | head -c 1700 >&2
        """;
}
