# fish completion for ordeal. `ordeal complete` supplies the candidates.
function __ordeal_choices
    set -l words (commandline -opc)
    set -l typed (commandline -ct)
    for line in ($words[1] complete -- $words[2..-1] "$typed" 2>/dev/null)
        if test "$line" = :files
            __fish_complete_path "$typed"
        else
            echo $line
        end
    end
end
complete -c ordeal -f -a '(__ordeal_choices)'
