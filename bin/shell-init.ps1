# Runs make, ninja, CMake and cargo through hgbuild, in PowerShell. `& make` runs without it.
# A function named cmake would change arguments such as -DA:BOOL=ON and --, so this puts hgbuild into the typed line.
& {
  Set-StrictMode -Off
  $readLine = $function:PSConsoleHostReadLine
  if (-not $readLine) { return }
  $function:global:PSConsoleHostReadLine = {
    $line = & $readLine
    if ($line -notmatch 'make|ninja|cargo') { return $line }
    $hgbuild = (Get-Command hgbuild -CommandType Application -ErrorAction Ignore | Select-Object -First 1).Source
    # npm's hgbuild.cmd would let cmd.exe read the arguments again.
    if ($hgbuild -like '*.cmd') { $hgbuild = Join-Path (Split-Path $hgbuild) 'node_modules/hybridgrid/dist/launcher.exe' }
    if (-not $hgbuild -or -not (Test-Path -LiteralPath $hgbuild)) { return $line }
    $isBuild = {
      param($node)
      $node -is [Management.Automation.Language.CommandAst] -and $node.InvocationOperator -eq 'Unknown' -and
      $node.GetCommandName() -in 'make', 'mingw32-make', 'ninja', 'cmake', 'cargo' -and
      $node.CommandElements[1].Extent.Text -notin '--version', '--help' -and
      # A function or alias of your own stays, and a tool that is not installed stays missing.
      (Get-Command $node.GetCommandName() -ErrorAction Ignore).CommandType -eq 'Application'
    }
    # Script blocks are left alone, because they may run on another machine.
    $builds = [Management.Automation.Language.Parser]::ParseInput($line, [ref]$null, [ref]$null).FindAll($isBuild, $false)
    foreach ($build in $builds | Sort-Object { $_.Extent.StartOffset } -Descending) {
      # PowerShell calls a program by its full path, which make shows in $(MAKE).
      $paths = $hgbuild, (Get-Command $build.GetCommandName()).Source
      $quoted = $paths.ForEach({ [Management.Automation.Language.CodeGeneration]::EscapeSingleQuotedStringContent($_) })
      $name = $build.CommandElements[0].Extent
      $line = $line.Remove($name.StartOffset, $name.Text.Length).Insert($name.StartOffset, "& '$($quoted -join "' '")'")
    }
    $line
  }.GetNewClosure()
}
