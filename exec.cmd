@rem The npm scripts begin with the shell's `exec`. On Windows, cmd.exe runs this file in its place.
@node "%~dp0cli\bootstrap.cjs"
