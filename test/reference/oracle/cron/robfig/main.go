// Command robfig answers when schedules run by github.com/robfig/cron, which Kubernetes uses. Each line of its input is a zone, a time and a schedule; each line of its
// output has the next four times, or what is wrong with the schedule.
package main

import (
	"bufio"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/robfig/cron/v3"
)

const runs = 4

func answer(zone, after, schedule string) string {
	parsed, err := cron.ParseStandard("TZ=" + zone + " " + schedule)
	if err != nil {
		return err.Error()
	}
	at, err := time.Parse(time.RFC3339, after)
	if err != nil {
		return err.Error()
	}
	var times []string
	for range runs {
		if at = parsed.Next(at); at.IsZero() {
			break
		}
		times = append(times, at.UTC().Format(time.RFC3339))
	}
	if len(times) == 0 {
		return "never"
	}
	return strings.Join(times, " ")
}

func main() {
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		parts := strings.SplitN(lines.Text(), " ", 3)
		fmt.Println(answer(parts[0], parts[1], parts[2]))
	}
}
