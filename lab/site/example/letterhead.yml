# The head of your runbooks. What you leave out is printed as a line to fill in.
version: "0.1"
# date: 2027-01-31
# approved_by: {en: "name and post"}
# call: {en: "duty desk 8000, vendor's engineer 8002"}
