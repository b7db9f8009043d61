# shellcheck shell=bash
# Sourced by the scripts of a test run. It collects NAME=WALL=PROCESSOR, in seconds, in QUIL_PHASES for the report.

# The processor time of the whole machine, since the compiler and the databases run as services. Empty without /proc.
machine_seconds() { awk '/^cpu / { printf "%d", ($2 + $3 + $4 + $7 + $8) / 100 }' /proc/stat 2>/dev/null || true; }

phase_began=$SECONDS phase_used=$(machine_seconds)

end_phase() { # name
  local used
  used=$(machine_seconds)
  export QUIL_PHASES="${QUIL_PHASES:-} $1=$((SECONDS - phase_began))${used:+=$((used - phase_used))}"
  phase_began=$SECONDS phase_used=$used
}
