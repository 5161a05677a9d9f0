# bash completion for ordeal. `ordeal complete` supplies the candidates.
_ordeal() {
  local word=${COMP_WORDS[COMP_CWORD]} choice file
  [ "$word" = = ] && word=
  COMPREPLY=()
  while IFS=$'\t' read -r choice _; do
    if [ "$choice" = :files ]; then
      compopt -o filenames
      while read -r file; do COMPREPLY+=("$file"); done < <(compgen -f -- "$word")
    else
      COMPREPLY+=("$choice")
      [[ $choice == *= ]] && compopt -o nospace
    fi
  done < <("$1" complete -- "${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)
}
complete -F _ordeal ordeal
