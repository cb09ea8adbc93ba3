// Usage: start-go PROGRAM [ARGUMENT]...
// Records its own run, and starts the program. Go makes its system calls without the C library.
package main

import (
	"os"
	"os/exec"
)

// The linker sets this to the path of the file that records runs.
var runs string

func main() {
	if file, err := os.OpenFile(runs, os.O_WRONLY|os.O_APPEND, 0); err == nil {
		file.WriteString("start-go\n")
		file.Close()
	}
	command := exec.Command(os.Args[1], os.Args[2:]...)
	command.Stdin, command.Stdout, command.Stderr = os.Stdin, os.Stdout, os.Stderr
	command.Run()
	os.Exit(command.ProcessState.ExitCode())
}
