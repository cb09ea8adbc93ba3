# Runs make, ninja, CMake and cargo through hgbuild, in fish. `command make` runs without it.
for _hybridgrid_tool in make ninja cmake cargo
    # A function of your own stays, and a tool that is not installed stays missing.
    if command -q $_hybridgrid_tool; and not functions -q $_hybridgrid_tool
        function $_hybridgrid_tool --inherit-variable _hybridgrid_tool
            if contains -- "$argv[1]" --version --help; or not command -q hgbuild
                command $_hybridgrid_tool $argv
            else
                command hgbuild $_hybridgrid_tool $argv
            end
        end
    end
end
set -e _hybridgrid_tool
