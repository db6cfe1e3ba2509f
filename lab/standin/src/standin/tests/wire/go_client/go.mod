module checks

go 1.27

require github.com/sijms/go-ora/v3 v3.0.1
