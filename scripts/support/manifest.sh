#!/usr/bin/env bash
# Prints the line of the jars' manifests that names the commit of these sources. Maven runs it for each module.
set -euo pipefail

root="$(dirname "$(dirname "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")")")"
# "git archive" replaces this text with the commit.
# shellcheck disable=SC2016
commit='$Format:%H$'

# Without a .git of their own, the sources may lie inside the repository of another project.
if [[ -e "$root/.git" ]] && head="$(git --git-dir="$root/.git" rev-parse --quiet --verify HEAD 2> /dev/null)"
then
    changes="$(git --no-optional-locks -C "$root" status --porcelain --untracked-files=no 2> /dev/null || true)"
    commit="$head${changes:+-modified}"
elif [[ ! "$commit" =~ ^[0-9a-f]+$ ]]
then
    commit=unknown
fi
printf 'Perigee-Commit: %s\n' "$commit"
