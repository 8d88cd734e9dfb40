# What the load tests share: builds when needed, and runs one main class in a scratch directory.
# Sourced by them; works from any directory.

HOME_DIR=$(cd -P "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
readonly HOME_DIR
readonly CLASS_PATH_GOAL=org.apache.maven.plugins:maven-dependency-plugin:3.9.0:build-classpath
readonly GHZ_VERSION=v0.93.0
TOOL=load-tests/$(basename "$0")
readonly TOOL

die() { # CODE MESSAGE
  echo "$TOOL: $2" >&2
  exit "$1"
}

readonly BUILD=$HOME_DIR/target/bench
readonly WORK=$BUILD/load-tests
readonly CLASS_PATH_FILE=$WORK/classpath
readonly RUN_JAR=$HOME_DIR/target/quarkus-app/quarkus-run.jar
# Dates the test classes, which Maven recompiles together.
readonly TEST_CLASS=$HOME_DIR/target/test-classes/io/whence/testkit/KafkaBroker.class
readonly SERVER_SOURCES=("$HOME_DIR"/{pom.xml,proto,src/main/{java,resources}})
# Carries the start time of the last compilation, so that an edit during it counts as newer.
readonly STAMP=$WORK/built

# Maven prints to standard error, away from the results.
maven() { # MAVEN_ARGUMENT...
  type -P mvn >/dev/null || die 6 "mvn is not on the PATH; install Maven 3.8 or newer"
  (cd "$HOME_DIR" && mvn -B -ntp "$@" </dev/null >&2) || die 6 "the build failed: mvn $*"
}

is_stale() { # OUTPUT FIND_ARGUMENT...
  [[ ! -f $1 || -n $(find "${@:2}" -newer "$1" -print -quit) ]]
}

# Builds the server and the test kit if a source changed.
build_server() {
  [[ -z ${WHENCE_SKIP_BUILD:-} || ! -f $RUN_JAR || ! -f $TEST_CLASS ]] || return 0
  if is_stale "$RUN_JAR" "${SERVER_SOURCES[@]}" || is_stale "$TEST_CLASS" "$HOME_DIR/src/test/java" -name '*.java'; then
    echo "-- building the server, which takes a few minutes" >&2
    maven -q -DskipTests package
  fi
}

compile_benchmarks() { # MAVEN_ARGUMENT...
  # Maven would not notice that an earlier command changed the server's classes.
  rm -rf "$STAMP" "$BUILD"/{classes,generated-sources}
  mkdir -p "$WORK"
  touch "$WORK/begun"
  maven -Pbench compiler:testCompile@bench "$CLASS_PATH_GOAL" "-Dmdep.outputFile=$CLASS_PATH_FILE" "$@"
  mv "$WORK/begun" "$STAMP"
}

build() {
  build_server
  if is_stale "$STAMP" "$HOME_DIR/load-tests/src" "$RUN_JAR" "$TEST_CLASS"; then
    echo "-- compiling the benchmarks" >&2
    compile_benchmarks -q
  fi
}

build_ghz() {
  GHZ=$HOME_DIR/target/ghz/$GHZ_VERSION/ghz
  [[ ! -x $GHZ ]] || return 0
  type -P go >/dev/null || die 6 "go is not on the PATH; install Go to build ghz"
  echo "-- building ghz" >&2
  GOBIN=${GHZ%/*} go install "github.com/bojand/ghz/cmd/ghz@$GHZ_VERSION" >&2 || die 6 "ghz can't be built"
}

class_path() {
  printf '%s' "$BUILD/classes:$HOME_DIR/target/test-classes:$HOME_DIR/target/classes:$(<"$CLASS_PATH_FILE")"
}

find_java() {
  JAVA=$(type -P "${JAVA_HOME:+$JAVA_HOME/bin/}java") ||
    die 6 "no Java found; install a JDK 17 or newer, or set JAVA_HOME to one"
}

# Takes --dir out of the options, which are left in OPTIONS.
take_dir() { # OPTION...
  DIR=$WORK
  OPTIONS=()
  while (($# > 0)); do
    case $1 in
      --dir=*) DIR=${1#*=} ;;
      --dir)
        (($# > 1)) || die 2 "--dir needs a value"
        shift
        DIR=$1
        ;;
      *) OPTIONS+=("$1") ;;
    esac
    shift
  done
  [[ -n $DIR ]] || die 2 "--dir needs a value"
}

SCRATCH=
CHILD=

clean_up() {
  trap '' INT TERM
  if [[ -n $CHILD ]] && kill "$CHILD" 2>/dev/null; then
    wait "$CHILD" || true
  fi
  [[ -z $SCRATCH ]] || rm -rf "$SCRATCH"
}

# Runs a main class of the build in a scratch directory below DIR, which is removed afterwards.
run_java() { # JAVA_OPTION... MAIN_CLASS OPTION...
  local code=0
  mkdir -p "$DIR"
  trap clean_up EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM
  SCRATCH=$(mktemp -d "$(cd "$DIR" && pwd)/run.XXXXXX")
  # In the background, so that a signal to this script is seen at once.
  "$JAVA" "-Djava.io.tmpdir=$SCRATCH" "-Dbasedir=$HOME_DIR" "-Dwhence.jar=$RUN_JAR" -Dtest.shared-session=true \
    "-Dwhence.commit=$(git -C "$HOME_DIR" describe --always --dirty 2>/dev/null || echo unknown)" \
    -Djava.util.logging.manager=org.jboss.logmanager.LogManager -cp "$(class_path)" "$@" </dev/null &
  CHILD=$!
  wait "$CHILD" || code=$?
  CHILD=
  return "$code"
}
